import { afterAll, describe, expect, it } from "vitest";
import { SimulationWorker } from "../simulation/simulation-worker.ts";

describe("SNAPSHOT_FAULTS", () => {
  const worker = new SimulationWorker();
  afterAll(() => worker.close());

  it.each(["blackhole-until-snapshot", "install-killed", "install-overtaken", "install-compacted"])(
    "%s makes a follower need a snapshot",
    async (fault) => {
      const { events, violations } = await worker.run({
        seed: 1,
        conditions: "plain",
        members: 3,
        safetyMs: 10_000,
        flags: { snapshotCount: 100, snapshotCatchUpEntries: 50 },
        schedule: [{ fault, atMs: 1_000, durationMs: 6_000, parameters: { afterMs: 5 } }],
        keepEvents: 1_000_000,
      });

      expect(events.some(({ text }) => text.includes("installing an image"))).toBe(true);
      expect(violations).toEqual([]);
    },
  );
});
