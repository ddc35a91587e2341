import { expect, it } from "vitest";
import { errorText } from "./logger.ts";

const circular: Record<string, unknown> = { code: 7n };
circular["self"] = circular;

it.each<[unknown, string]>([
  [new Error("failed"), "failed"],
  ["failed", "failed"],
  [null, "null"],
  [{ message: "failed", code: 7 }, "failed"],
  [{ code: 409, reason: "Conflict" }, "{ code: 409, reason: Conflict }"],
  [Object.assign(Object.create(null), { code: 7 }), "{ code: 7 }"],
  [circular, "{ code: 7, self: … }"],
  [new URL("http://localhost/"), "http://localhost/"],
])("errorText() describes the thrown value %#", (thrown, text) => {
  expect(errorText(thrown)).toBe(text);
});
