import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import { LayeredCounts } from "./layered-counts.ts";

describe("LayeredCounts", () => {
  it("get() returns the weighted sum of any number of layers, and does not modify them", async () => {
    const counts = fc.dictionary(
      fc.constantFrom<string>("a", "b", "c"),
      fc.integer({ min: 1, max: 9 }),
    );
    const layers = fc.array(fc.tuple(counts, fc.integer({ min: -3, max: 3 })), { maxLength: 20 });
    await fc.assert(
      fc.property(layers, (given) => {
        const sums = new LayeredCounts();
        const maps = given.map(([one, weight]) => [new Map(Object.entries(one)), weight] as const);
        for (const [map, weight] of maps) sums.add(map, weight);
        for (const key of ["a", "b", "c", "d"]) {
          const expected = given.reduce((sum, [one, weight]) => sum + (one[key] ?? 0) * weight, 0);
          expect(sums.get(key) + 0).toBe(expected + 0);
        }
        expect(maps.map(([map]) => Object.fromEntries(map))).toEqual(
          given.map(([one]) => ({ ...one })),
        );
      }),
    );
  });
});
