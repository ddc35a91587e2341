import { expect, it } from "vitest";
import { fixedPartOf } from "./expression-match.ts";

it("finds the fixed part of a path, also of one that is too long to compile", () => {
  const long = `/a${"[".repeat(1_000_000)}`;
  const paths = ["/a(b|c)[|]", "/a|/b", long, `${long}|/b`];
  expect(paths.map(fixedPartOf)).toEqual(["/a", "", "/a", ""]);
});
