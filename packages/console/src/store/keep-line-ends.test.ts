import { expect, it } from "vitest";
import { keepLineEnds } from "./keep-line-ends.ts";

it.each([
  ["a\r\nb\r\n", "a\nnew\nb\n", "a\r\nnew\r\nb\r\n"],
  ["a\nb\r\nb\rc", "x\nb\nb\nc", "x\nb\r\nb\rc"],
  ["", "a\nb", "a\nb"],
])("keepLineEnds() keeps the line ends of %j", (original, edited, expected) => {
  expect(keepLineEnds(original, edited)).toBe(expected);
});
