import { expect, it } from "vitest";
import { isTrue } from "./query-value.js";

it("isTrue() parses a boolean as apimachinery does", () => {
  expect(["", "true", "1", "yes"].map(isTrue)).toEqual([true, true, true, true]);
  expect([null, "false", "False", "0"].map(isTrue)).toEqual([false, false, false, false]);
});
