import { expect, it } from "vitest";
import { VirtualClock } from "../clock.ts";
import { createLogger, type LogFields } from "../logger.ts";
import { logStalls } from "./log-stalls.ts";

/** A clock whose time can pass without its timers. */
class StallingClock extends VirtualClock {
  stalledMs = 0;

  override monotonicMs() {
    return super.monotonicMs() + this.stalledMs;
  }
}

function watch(readTimes?: Parameters<typeof logStalls>[2]) {
  const clock = new StallingClock();
  const lines: LogFields[] = [];
  const logger = createLogger("warn", ({ fields }) => void lines.push(fields));
  const stop = logStalls(logger, clock, readTimes);
  const stall = (durationMs: number) => {
    clock.stalledMs += durationMs;
    clock.advance(5_000);
  };
  return { lines, stop, stall };
}

it("logStalls() logs a stall once, with the CPU times of that stall", () => {
  let times = { cpuMs: 0, cpuWaitMs: 0 };
  const { lines, stall } = watch(() => times);
  times = { cpuMs: 900, cpuWaitMs: 100 };
  stall(999);
  times = { cpuMs: 950, cpuWaitMs: 3_000 };
  stall(3_000);
  expect(lines).toEqual([{ stalledMs: 3_000, cpuMs: 50, cpuWaitMs: 2_900 }]);
});

it("logStalls() logs only the duration if the system reports no CPU times", () => {
  const { lines, stall } = watch(() => undefined);
  stall(1_000);
  expect(lines).toEqual([{ stalledMs: 1_000 }]);
});

it("logStalls() logs nothing after it was stopped", () => {
  const { lines, stall, stop } = watch();
  stop();
  stall(3_000);
  expect(lines).toEqual([]);
});
