import { describe, expect, it } from "vitest";
import {
  countCommon,
  firstFreeIndexes,
  indexesOf,
  indexesText,
  parseIndexes,
  union,
} from "./indexes.ts";

describe("indexesText()", () => {
  it.each([
    [[], ""],
    [[3], "3"],
    [[1, 0], "0,1"],
    [[5, 1, 3, 4, 7], "1,3-5,7"],
  ])("writes %j as %j, which parseIndexes() reads", (numbers, text) => {
    expect(indexesText(indexesOf(numbers))).toBe(text);
    expect(parseIndexes(text, 8)).toEqual(indexesOf(numbers));
  });
});

describe("parseIndexes()", () => {
  it("omits indexes beyond the job's completions", () => {
    expect(indexesText(parseIndexes("0,3-9,12", 6))).toBe("0,3-5");
  });
});

describe("union() and countCommon()", () => {
  it("merge adjacent ranges, and count common indexes", () => {
    const [one, other] = [parseIndexes("0-4,8", 20), parseIndexes("3-7,12-13", 20)];
    expect(indexesText(union(one, other))).toBe("0-8,12,13");
    expect(countCommon(one, other)).toBe(2);
  });
});

describe("firstFreeIndexes()", () => {
  it("skips used indexes, and stops at the number of completions", () => {
    const taken = parseIndexes("0,2-3", 6);
    expect(firstFreeIndexes(taken, { count: 2, completions: 6 })).toEqual([1, 4]);
    expect(firstFreeIndexes(taken, { count: 9, completions: 6 })).toEqual([1, 4, 5]);
  });
});
