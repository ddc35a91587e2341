import { VirtualClock } from "@sagong/base";
import { describe, expect, it, vi } from "vitest";
import { DelayedApplies } from "./delayed-applies.js";

const IDLE_DISK = { isWriting: false };
const BUSY_DISK = { isWriting: true };

/** A follower that has just applied an entry. */
function afterApply() {
  const [clock, onDue] = [new VirtualClock(), vi.fn<() => void>()];
  const applies = new DelayedApplies(clock, onDue);
  expect(applies.holds(100, BUSY_DISK)).toBe(false);
  return { clock, onDue, applies };
}

describe("DelayedApplies", () => {
  it("holds no entry that comes after a pause", () => {
    const { clock, applies } = afterApply();
    clock.advance(10);
    expect(applies.holds(100, BUSY_DISK)).toBe(false);
  });

  it("releases small entries after 10 ms, however many follow", () => {
    const { clock, onDue, applies } = afterApply();
    for (let ms = 0; ms < 10; ms++) {
      expect(onDue).not.toHaveBeenCalled();
      expect(applies.holds(100 * (ms + 1), IDLE_DISK)).toBe(true);
      clock.advance(1);
    }
    expect(onDue).toHaveBeenCalledOnce();
  });

  it("holds a large entry only until the disk has written", () => {
    const { clock, onDue, applies } = afterApply();
    expect(applies.holds(30_000, BUSY_DISK)).toBe(true);
    expect(applies.holds(30_000, IDLE_DISK)).toBe(false);
    clock.advance(100);
    expect(onDue).not.toHaveBeenCalled();
  });

  it("holds a limited number of bytes while the disk never rests", () => {
    expect(afterApply().applies.holds(262_144, BUSY_DISK)).toBe(false);
  });

  it("calls nobody after stop()", () => {
    const { clock, onDue, applies } = afterApply();
    applies.holds(100, IDLE_DISK);
    applies.stop();
    clock.advance(100);
    expect(onDue).not.toHaveBeenCalled();
  });
});
