import { describe, expect, it } from "vitest";
import { candidateNoteParts } from "./parts-near.ts";

/** Six recorder runs. The third run has too many changes for one part. */
const PARTS = [100, 200, 300, 300, 400, 500, 600].map((ms, at) => ({ to: at + 1, ms, piece: 0 }));

describe("candidateNoteParts()", () => {
  it("returns the history parts from the same, the previous and the next two recorder runs", () => {
    expect(candidateNoteParts(PARTS, PARTS[3]).map(({ to }) => to)).toEqual([3, 4, 5, 6, 2]);
    expect(candidateNoteParts(PARTS, PARTS[0]).map(({ to }) => to)).toEqual([1, 2, 3, 4]);
  });

  it("returns the last recorder run for changes that are not recorded yet", () => {
    expect(candidateNoteParts(PARTS, undefined).map(({ to }) => to)).toEqual([7]);
    expect(candidateNoteParts([], undefined)).toEqual([]);
  });
});
