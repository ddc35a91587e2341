import { runInNewContext } from "node:vm";
import { expect, it } from "vitest";
import { isError } from "./is-error.ts";

it("isError() recognizes an error of another realm, and no look-alike", () => {
  expect(isError(runInNewContext("new TypeError('no')"))).toBe(true);
  expect(isError({ name: "Error", message: "no" })).toBe(false);
});
