import { setImmediate } from "node:timers/promises";
import { silentLogger, VirtualClock } from "@sagong/base";
import { expect, it } from "vitest";
import { Lessor } from "../lease/lessor.ts";
import { LeaseCheckpoints } from "./lease-checkpoints.ts";

it("saves most of a short term's time, and slows down to the interval in a long term", async () => {
  const [clock, lessor] = [new VirtualClock(), new Lessor()];
  lessor.promote(clock.monotonicMs(), 0, 1);
  lessor.grant(1n, 7_200, clock.monotonicMs());
  const saved = [0];
  const checkpoints = new LeaseCheckpoints(
    {
      lessor,
      clock,
      logger: silentLogger,
      intervalMs: 300_000,
      propose: async (all) => void saved.unshift(...all.map((one) => 7_200 - one.remainingTtl)),
    },
    1,
  );
  for (let seconds = 0; seconds < 3_600; seconds += 5) {
    await setImmediate();
    expect(seconds - saved[0]!).toBeLessThanOrEqual(Math.max(30, seconds / 10));
    clock.advance(5_000);
  }
  checkpoints.close();
  expect(saved[0]! - saved[1]!).toBe(300);
});
