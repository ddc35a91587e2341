import { expect, it } from "vitest";
import { warningsOf } from "./warnings.ts";

it("warningsOf() reads every warning of a header", () => {
  expect(warningsOf(String.raw`299 - "unknown field \"spec.x\"", 299 - "two"`)).toEqual([
    'unknown field "spec.x"',
    "two",
  ]);
  expect(warningsOf(undefined)).toEqual([]);
});
