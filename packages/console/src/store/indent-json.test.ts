import { expect, it } from "vitest";
import { indentJson } from "./indent-json.ts";

it.each([
  { a: 1, b: [true, null, -1.5e3], c: { d: 'x, {y}: "z" \\' }, e: [], f: {} },
  [],
  {},
  "text",
  [[[]], [{}]],
])("indentJson() writes %j like JSON.stringify()", (value) => {
  const indented = JSON.stringify(value, undefined, 2);
  expect(indentJson(JSON.stringify(value))).toBe(indented);
  expect(indentJson(indented)).toBe(indented);
});

it("indentJson() keeps the digits of large numbers", () => {
  expect(indentJson('{"id":12345678901234567890}')).toBe('{\n  "id": 12345678901234567890\n}');
  expect(indentJson("{ \n }")).toBe("{}");
});
