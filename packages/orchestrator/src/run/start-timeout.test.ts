import { VirtualClock } from "@sagong/base";
import { describe, expect, it } from "vitest";
import { startTimeout, parseThrottledMs } from "./start-timeout.ts";

/** Simulates a machine that uses `cores` CPU seconds per second. */
function setup(cores: number) {
  const clock = new VirtualClock();
  const machine = { cores, workedMs: 0 };
  const { signal } = new AbortController();
  const limit = startTimeout(clock, { signal, workedMs: () => machine.workedMs });
  const pass = (seconds: number) => {
    for (let i = 0; i < seconds; i++) {
      machine.workedMs += machine.cores * 1_000;
      clock.advance(1_000);
    }
  };
  return { limit, machine, pass };
}

describe("startTimeout()", () => {
  it("expires after a minute on an idle machine", () => {
    const { limit, pass } = setup(0.1);
    pass(59);
    expect(limit.hasPassed()).toBe(false);
    pass(1);
    expect(limit.hasPassed()).toBe(true);
    expect(limit.signal.aborted).toBe(true);
  });

  it("is extended while the machine is busy, and expires a minute after it becomes idle", () => {
    const { limit, machine, pass } = setup(1);
    pass(300);
    machine.cores = 0;
    pass(59);
    expect(limit.hasPassed()).toBe(false);
    pass(1);
    expect(limit.hasPassed()).toBe(true);
  });

  it("expires after ten minutes on a machine that is always busy", () => {
    const { limit, pass } = setup(8);
    pass(599);
    expect(limit.hasPassed()).toBe(false);
    pass(1);
    expect(limit.hasPassed()).toBe(true);
  });
});

describe("parseThrottledMs()", () => {
  it.each([
    ["nr_periods 4\nnr_throttled 2\nthrottled_time 1500000000\n", 1_500],
    ["usage_usec 9\nnr_throttled 2\nthrottled_usec 1500000\n", 1_500],
    ["usage_usec 9\n", 0],
  ])("parses %j as %d ms of CPU throttling", (text, ms) => {
    expect(parseThrottledMs(text)).toBe(ms);
  });
});
