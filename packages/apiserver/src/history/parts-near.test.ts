import { describe, expect, it } from "vitest";
import { partsNear } from "./parts-near.js";

/** Six recorder runs. The third run has too many changes for one part. */
const PARTS = [100, 200, 300, 300, 400, 500, 600].map((ms, at) => ({ to: at + 1, ms, piece: 0 }));

describe("partsNear()", () => {
  it("returns the parts of the same recorder run, the next two runs and the previous run", () => {
    expect(partsNear(PARTS, PARTS[3]).map(({ to }) => to)).toEqual([3, 4, 5, 6, 2]);
    expect(partsNear(PARTS, PARTS[0]).map(({ to }) => to)).toEqual([1, 2, 3, 4]);
  });

  it("returns the last recorder run for changes that are not recorded yet", () => {
    expect(partsNear(PARTS, undefined).map(({ to }) => to)).toEqual([7]);
    expect(partsNear([], undefined)).toEqual([]);
  });
});
