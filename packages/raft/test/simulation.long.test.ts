import { describe, expect, it } from "vitest";
import { simulate } from "../src/testing/simulation.ts";

const SEEDS = 300;

describe("simulate()", () => {
  for (const [members, changes] of [
    [1, false],
    [3, false],
    [5, false],
    [1, true],
    [3, true],
    [4, true],
  ] as const) {
    const group = `${members} members${changes ? ", others that come, and some that go," : ""}`;
    it(`keeps every invariant with ${group} over ${SEEDS} seeds`, () => {
      const total = {
        elections: 0,
        crashes: 0,
        committed: 0,
        earlyCommits: 0,
        confirmedReads: 0,
        compactions: 0,
        snapshots: 0,
        lostDisks: 0,
        changes: 0,
      };
      for (let seed = 1; seed <= SEEDS; seed++) {
        try {
          const report = simulate({ seed, members, changes, steps: 1500 });
          for (const key of Object.keys(total) as (keyof typeof total)[]) total[key] += report[key];
        } catch (error) {
          throw new Error(`seed ${seed}, ${group}: ${String(error)}`, { cause: error });
        }
      }
      // A simulation in which nothing happens would prove nothing.
      expect(total.elections).toBeGreaterThan(SEEDS);
      expect(total.crashes).toBeGreaterThan(SEEDS);
      expect(total.committed).toBeGreaterThan(SEEDS * 3);
      expect(total.earlyCommits).toBeGreaterThanOrEqual(members === 3 ? SEEDS / 4 : 0);
      expect(total.confirmedReads).toBeGreaterThan(SEEDS);
      expect(total.changes).toBeGreaterThanOrEqual(changes ? SEEDS / 2 : 0);
      expect(total.lostDisks).toBeGreaterThanOrEqual(members === 1 || changes ? 0 : SEEDS / 2);
      expect(total.compactions).toBeGreaterThan(SEEDS / 2);
      expect(total.snapshots).toBeGreaterThanOrEqual(members === 1 ? 0 : SEEDS / 10);
    }, 60_000);
  }
});
