import { describe, expect, it } from "vitest";
import { compareHashes } from "./compare-hashes.ts";

/**
 * Creates one member per letter. Equal letters mean equal hashes, and a capital letter is a
 * learner.
 */
const members = (letters: string) =>
  Array.from(letters, (letter, i) => ({
    memberId: BigInt(i + 1),
    isVoter: letter === letter.toLowerCase(),
    hash: letter.toLowerCase().charCodeAt(0),
  }));

describe("compareHashes()", () => {
  it.each([
    ["aaa", 3],
    ["a", 3],
    ["", 3],
  ])("finds no mismatch in %j with %i voters", (letters, voters) => {
    expect(compareHashes(members(letters), voters)).toEqual({ kind: "alike" });
  });

  it.each([
    ["aab", 3, [3n]],
    ["baa", 3, [1n]],
    ["abaca", 5, [2n, 4n]],
    ["aaB", 2, [3n]],
  ])("blames the members that differ from the majority in %j", (letters, voters, damaged) => {
    const verdict = compareHashes(members(letters), voters);
    expect(verdict).toEqual({ kind: "damaged", members: damaged });
  });

  it.each([
    ["ab", 2],
    ["abc", 3],
    ["aabb", 4],
    // The three members that did not answer may agree with "b".
    ["aab", 6],
    // A learner's hash does not count as a vote, because its data is a copy.
    ["abB", 3],
  ])("is undecided for %j with %i voters", (letters, voters) => {
    expect(compareHashes(members(letters), voters)).toEqual({ kind: "undecided" });
  });
});
