import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import { readJson, writeJson } from "./json.ts";

const LARGE = "9007199254740993";

/** Excludes numbers that change in a round trip: -0, and integers that become a bigint. */
const isOwnForm = (value: unknown): boolean =>
  !Object.is(value, -0) && (!Number.isInteger(value) || Number.isSafeInteger(value));

const trees = fc.letrec((tie) => ({
  tree: fc.oneof(
    { maxDepth: 3 },
    fc.jsonValue({ maxDepth: 0 }).filter(isOwnForm),
    fc.bigInt({ min: 2n ** 53n, max: 2n ** 63n - 1n }),
    fc.bigInt({ min: -(2n ** 63n), max: -(2n ** 53n) }),
    fc.array(tie("tree")),
    fc.dictionary(
      fc.string().filter((key) => key !== "__proto__"),
      tie("tree"),
    ),
  ),
})).tree;

describe("readJson() and writeJson()", () => {
  it("round-trip any tree with 64-bit integers", async () => {
    await fc.assert(
      fc.property(trees, fc.constantFrom(0, 2, 4), (tree, indent) => {
        const text = writeJson(tree, indent);
        expect(readJson(text)).toEqual(tree);
        const rounded = JSON.parse(text);
        expect(text.replaceAll(/\d{16,}/g, "")).toBe(
          JSON.stringify(rounded, undefined, indent).replaceAll(/\d{16,}/g, ""),
        );
      }),
    );
  });

  it("read numbers as Go does", () => {
    const read = readJson(
      `[${LARGE}, -${LARGE}, 9007199254740991, 9223372036854775807, 9223372036854775808, 1e3, 1.0, 9007199254740993.0]`,
    );
    expect(read).toEqual([
      9007199254740993n,
      -9007199254740993n,
      9007199254740991,
      9223372036854775807n,
      9223372036854775808,
      1000,
      1,
      9007199254740992,
    ]);
  });

  it("leave digits in strings alone", () => {
    expect(readJson(`{"a": "[${LARGE}]", "b": 1}`)).toEqual({ a: `[${LARGE}]`, b: 1 });
  });

  it("throw SyntaxError for invalid JSON, whichever parser reads it", () => {
    expect(() => readJson("{")).toThrow(SyntaxError);
    expect(() => readJson(`{"a": ${LARGE}`)).toThrow(SyntaxError);
  });
});

it("writes a large integer beside a field named toJSON", () => {
  const text = '{"toJSON":1,"a":9007199254740993}';
  expect(writeJson(readJson(text))).toBe(text);
});
