import { VirtualClock } from "@sagong/base";
import { describe, expect, it, vi } from "vitest";
import { DelayedApplies } from "./delayed-applies.ts";

/** A follower that has just applied an entry. */
function setupAfterApply() {
  const [clock, onDue] = [new VirtualClock(), vi.fn<() => void>()];
  const applies = new DelayedApplies(clock, onDue);
  expect(applies.tryDelay(100)).toBe(false);
  return { clock, onDue, applies };
}

describe("DelayedApplies", () => {
  it("does not delay the first entry after an idle period", () => {
    const { clock, applies } = setupAfterApply();
    clock.advance(10);
    expect(applies.tryDelay(100)).toBe(false);
  });

  it("releases small entries after 10 ms, even if more keep arriving", () => {
    const { clock, onDue, applies } = setupAfterApply();
    for (let ms = 0; ms < 10; ms++) {
      expect(onDue).not.toHaveBeenCalled();
      expect(applies.tryDelay(100 * (ms + 1))).toBe(true);
      clock.advance(1);
    }
    expect(onDue).toHaveBeenCalledOnce();
  });

  it("releases the waiting entries when they are large enough", () => {
    const { clock, onDue, applies } = setupAfterApply();
    expect(applies.tryDelay(16_000)).toBe(true);
    expect(applies.tryDelay(17_000)).toBe(false);
    clock.advance(100);
    expect(onDue).not.toHaveBeenCalled();
  });

  it("does not call back after stop()", () => {
    const { clock, onDue, applies } = setupAfterApply();
    applies.tryDelay(100);
    applies.stop();
    clock.advance(100);
    expect(onDue).not.toHaveBeenCalled();
  });
});
