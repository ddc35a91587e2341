import { expect, it } from "vitest";
import { parseQueryBoolean } from "./query-value.ts";

it("parseQueryBoolean() parses a boolean as apimachinery does", () => {
  expect(["", "true", "1", "yes"].map(parseQueryBoolean)).toEqual([true, true, true, true]);
  expect([null, "false", "False", "0"].map(parseQueryBoolean)).toEqual([
    false,
    false,
    false,
    false,
  ]);
});
