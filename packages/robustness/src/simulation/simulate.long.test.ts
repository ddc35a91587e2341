/**
 * Simulates a fixed set of seeds, so that every change of the store is simulated before it is
 * merged. `npm run simulate` runs many more. Also checks that a seed always gives the same run:
 * twice in this process, in a separate process without vitest, and with or without
 * recorded events.
 */
import { VirtualClock } from "@sagong/base";
import { afterAll, describe, expect, it } from "vitest";
import { FAULT_GROUPS } from "../faults/fault.ts";
import { simulate } from "./simulate.ts";
import { SimulationWorker } from "./simulation-worker.ts";

const SEEDS = Array.from({ length: 8 }, (_, i) => 1_000 + i);
const SAFETY_MS = 20_000;
/** Long enough for a busy machine. */
const TIMEOUT_MS = 240_000;

describe("simulate()", () => {
  const worker = new SimulationWorker();
  afterAll(() => worker.close());

  it.each(SEEDS)(
    "violates no guarantee (seed %i)",
    async (seed) => {
      const { violations, operations } = await simulate({ seed, safetyMs: SAFETY_MS });
      expect(violations).toEqual([]);
      expect(operations).toBeGreaterThan(20);
    },
    TIMEOUT_MS,
  );

  it(
    "produces an identical run for the same seed, wherever it runs",
    async () => {
      for (const [seed, conditions] of [
        [1, "plain"],
        [9, "drawn"],
      ] as const) {
        const options = { seed, conditions, safetyMs: 10_000 };
        const first = await simulate(options);
        expect((await simulate({ ...options, keepEvents: 1_000 })).digest).toBe(first.digest);
        expect((await worker.run(options)).digest).toBe(first.digest);
        expect(first.digest).not.toBe((await simulate({ ...options, seed: seed + 100 })).digest);
      }
    },
    TIMEOUT_MS,
  );

  it(
    "replays a schedule, and injects only the requested faults",
    async () => {
      const schedule = [
        { fault: "power-loss", atMs: 3_000, durationMs: 500, parameters: { member: 0 } },
      ];
      const result = await simulate({ seed: 3, members: 3, safetyMs: 5_000, schedule });
      expect(result.violations).toEqual([]);
      expect(result.faultsByKind).toEqual({ "power-loss": 1 });
      const group = FAULT_GROUPS[1];
      const other = await simulate({ seed: 4, members: 3, safetyMs: 8_000, faults: [group] });
      expect(other.violations).toEqual([]);
    },
    TIMEOUT_MS,
  );

  it("ends a run that hangs in an endless loop", async () => {
    const clock = new VirtualClock();
    const execArgv = ["--import=data:text/javascript,for(;;);"];
    const run = new SimulationWorker({ execArgv, clock }).run({ seed: 1, safetyMs: SAFETY_MS });
    clock.advance(140_000);
    await expect(run).rejects.toThrow("no result after 140 s");
  });

  it(
    "gives a member with a slow job thread the time to verify a snapshot",
    async () => {
      const fault = "install-compacted";
      const schedule = [
        { fault, atMs: 3_502, durationMs: 2_464, parameters: { afterMs: 147 } },
        { fault, atMs: 210_697, durationMs: 1_007, parameters: { afterMs: 86 } },
      ];
      const result = await worker.run({
        seed: 1_200,
        conditions: "plain",
        safetyMs: 240_000,
        schedule,
      });
      expect(result.violations).toEqual([]);
      expect(result.faultsByKind).toEqual({ [fault]: 2 });
    },
    TIMEOUT_MS,
  );

  it.each([320, 338])(
    "elects a leader in time after the old one returned during the election (seed %i)",
    async (seed) => {
      const parameters = { everyMs: 1_900, leader: true };
      const schedule = [{ fault: "event-loop-block", atMs: 2_000, durationMs: 25_000, parameters }];
      const run = { seed, members: 3, conditions: "plain", safetyMs: 120_000, schedule } as const;
      expect((await worker.run(run)).violations).toEqual([]);
    },
    TIMEOUT_MS,
  );
});
