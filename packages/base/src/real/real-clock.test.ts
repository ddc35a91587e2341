import { afterEach, beforeEach, describe, expect, it, vi } from "vitest";
import { backgroundClock, realClock } from "./real-clock.ts";

const DAY_MS = 86_400_000;

beforeEach(() => void vi.useFakeTimers());
afterEach(() => void vi.useRealTimers());

describe.each([
  ["realClock()", realClock],
  ["backgroundClock()", backgroundClock],
])("%s", (_name, open) => {
  it("fires a 31-day timer on time, not immediately", () => {
    const fired = vi.fn<() => void>();
    open().schedule(31 * DAY_MS, fired);
    vi.advanceTimersByTime(31 * DAY_MS - 1);
    expect(fired).not.toHaveBeenCalled();
    vi.advanceTimersByTime(1);
    expect(fired).toHaveBeenCalledTimes(1);
  });

  it("can be cancelled at any time", () => {
    const fired = vi.fn<() => void>();
    const timer = open().schedule(31 * DAY_MS, fired);
    vi.advanceTimersByTime(30 * DAY_MS);
    timer.cancel();
    vi.advanceTimersByTime(2 * DAY_MS);
    expect(fired).not.toHaveBeenCalled();
  });
});
