import { expect, it } from "vitest";
import { msUntilStarted } from "./started-delay.ts";

const startTimes = (createdAtMs: number, startedAtMs: number) => ({ createdAtMs, startedAtMs });

it("msUntilStarted() is longer on a machine that starts containers slowly, within limits", () => {
  const delays = [0, 50, 200, 5_000].map((ms) =>
    msUntilStarted(startTimes(1_000, 1_000 + ms), 1_000 + ms),
  );
  expect(delays).toEqual([250, 250, 400, 1_000]);
});

it("msUntilStarted() counts from the container's start, and tolerates a clock that was set back", () => {
  expect(msUntilStarted(startTimes(0, 0), 100)).toBe(150);
  expect(msUntilStarted(startTimes(0, 0), 3_600_000)).toBeLessThan(0);
  expect(msUntilStarted(startTimes(3_600_000, 3_600_000), 0)).toBe(250);
});
