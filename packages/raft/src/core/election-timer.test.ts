import { seededRandom } from "@sagong/base";
import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import { Configuration } from "./configuration.ts";
import { ElectionTimer } from "./election-timer.ts";

const TICKS = 10;

function timerOf(
  nodeId: bigint,
  seed = 1,
  more: { startsSlowly?: boolean; preVote?: boolean } = {},
): ElectionTimer {
  const configuration = new Configuration({ voters: [30n, 10n, 20n] });
  const config = { nodeId, electionTicks: TICKS, random: seededRandom(seed), ...more };
  return new ElectionTimer(config, { configuration });
}

function ticksUntilDue(timer: ElectionTimer): number {
  let ticks = 0;
  for (; !timer.isDue; ticks++) timer.tick();
  return ticks;
}

describe("ElectionTimer", () => {
  it("fires early after startup, at a different time on each member", () => {
    expect([10n, 20n, 30n].map((id) => ticksUntilDue(timerOf(id)))).toEqual([2, 4, 6]);
  });

  it("waits a full timeout after startup if startsSlowly is set or pre-vote is off", () => {
    for (const more of [{ startsSlowly: true }, { preVote: false }]) {
      expect(ticksUntilDue(timerOf(10n, 1, more))).toBeGreaterThanOrEqual(TICKS);
    }
  });

  it("restart() waits from n to 2n ticks (§5.2)", async () => {
    await fc.assert(
      fc.property(fc.nat(), (seed) => {
        const timer = timerOf(10n, seed);
        timer.restart();
        const ticks = ticksUntilDue(timer);
        expect(ticks).toBeGreaterThanOrEqual(TICKS);
        expect(ticks).toBeLessThan(2 * TICKS);
      }),
    );
  });

  it("treats the leader as alive for one election timeout after its last message", () => {
    const timer = timerOf(10n);
    timer.restart();
    for (let i = 1; i < TICKS; i++) timer.tick();
    expect(timer.isInLease).toBe(true);
    timer.tick();
    expect(timer.isInLease).toBe(false);
    timer.resetElapsed();
    expect(timer.isInLease).toBe(true);
  });

  it("suspectLeader() ends the leader's lease and shortens the timeout, only on the first call", () => {
    const timer = timerOf(20n);
    timer.restart();
    timer.tick();
    timer.suspectLeader();
    expect(timer.isInLease).toBe(false);
    timer.tick();
    timer.suspectLeader();
    expect(ticksUntilDue(timer)).toBe(3);
  });

  it("suspectLeader() gives a distant leader the time to connect again", () => {
    const timer = timerOf(10n);
    timer.restart();
    timer.suspectLeader(6);
    expect(ticksUntilDue(timer)).toBe(8);
  });

  it("resetElapsed() clears the suspicion that the leader has failed", () => {
    const timer = timerOf(10n);
    timer.restart();
    timer.suspectLeader();
    timer.resetElapsed();
    expect(timer.isInLease).toBe(true);
    expect(ticksUntilDue(timer)).toBeGreaterThanOrEqual(TICKS);
  });

  it("suspectLeader() never lengthens the wait", () => {
    const timer = timerOf(30n);
    timer.restart();
    while (!timer.isDue) timer.tick();
    timer.suspectLeader();
    expect(timer.isDue).toBe(true);
  });
});
