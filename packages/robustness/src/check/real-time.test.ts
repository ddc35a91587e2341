import { randomBelow, seededRandom } from "@sagong/base";
import { describe, expect, it } from "vitest";
import { RealTimeOrder } from "./real-time.ts";

interface Bounds {
  readonly notBefore: readonly (readonly [place: number, moment: number])[];
  readonly notAfter: readonly (readonly [place: number, moment: number])[];
}

/** Checks by brute force whether moments from 1 to `last` can satisfy the bounds. */
function areBoundsSatisfiable(
  { notBefore, notAfter }: Bounds,
  count: number,
  last: number,
): boolean {
  const fits = (place: number, moment: number): boolean =>
    notBefore.every(([at, bound]) => at !== place || moment >= bound) &&
    notAfter.every(([at, bound]) => at !== place || moment <= bound);
  const from = (place: number, earliest: number): boolean => {
    if (place > count) return true;
    for (let moment = earliest; moment <= last; moment++) {
      if (fits(place, moment) && from(place + 1, moment)) return true;
    }
    return false;
  };
  return from(1, 1);
}

describe("RealTimeOrder", () => {
  it("contradictions() reports a contradiction if and only if no timing satisfies all bounds", () => {
    const verdicts = { possible: 0, impossible: 0 };
    for (let seed = 0; seed < 2_000; seed++) {
      const random = seededRandom(seed);
      const [count, last] = [1 + randomBelow(random, 4), 6];
      const draw = (): readonly (readonly [number, number])[] =>
        Array.from({ length: randomBelow(random, 4) }, () => [
          1 + randomBelow(random, count),
          1 + randomBelow(random, last),
        ]);
      const bounds = { notBefore: draw(), notAfter: draw() };
      const time = new RealTimeOrder(count);
      const bound = (moment: number) => ({ moment, witness: () => "", atMs: undefined });
      for (const [place, moment] of bounds.notBefore) time.addLowerBound(place, bound(moment));
      for (const [place, moment] of bounds.notAfter) time.addUpperBound(place, bound(moment));
      const isPossible = time.contradictions().length === 0;
      expect({ seed, isPossible }).toEqual({
        seed,
        isPossible: areBoundsSatisfiable(bounds, count, last),
      });
      verdicts[isPossible ? "possible" : "impossible"]++;
    }
    expect(Math.min(verdicts.possible, verdicts.impossible)).toBeGreaterThan(300);
  });

  it("deadlines() returns, for each position, the earliest deadline at or after that position", () => {
    const time = new RealTimeOrder(3);
    const bound = (moment: number) => ({ moment, witness: () => "", atMs: undefined });
    time.addUpperBound(1, bound(9));
    time.addUpperBound(2, bound(5));
    const moments = time.deadlines().slice(1);
    expect(moments.map((one) => one?.moment)).toEqual([5, 5, undefined]);
  });
});
