import { expect, it } from "vitest";
import { limitJsonDepth } from "./limit-json-depth.ts";

it.each([
  ["2,000 levels", '[{"a":'.repeat(1_000)],
  ["many siblings", `[${"[{}],".repeat(5_000)}`],
  ["brackets in a string", JSON.stringify(['\\"', "[".repeat(5_000)])],
])("accepts %s", (_, text) => {
  expect(limitJsonDepth(text)).toBe(text);
});

it.each([
  ["2,001 levels", "[".repeat(2_001)],
  ["levels between closing brackets in strings", '["\\"]\\\\",'.repeat(2_001)],
])("refuses %s", (_, text) => {
  expect(() => limitJsonDepth(text)).toThrow(
    new SyntaxError("exceeded max depth: expected at most 2000 levels"),
  );
});
