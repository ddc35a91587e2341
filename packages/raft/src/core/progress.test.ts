import { describe, expect, it } from "vitest";
import { Progress } from "./progress.ts";

const LIMITS = { messages: 4, bytes: 1_000 };

function probingProgress(match: number): Progress {
  const progress = new Progress(1, LIMITS);
  progress.becomeReplicate();
  progress.maybeUpdate(match);
  progress.becomeProbe();
  return progress;
}

describe("Progress", () => {
  it("lowers the next index if a probed follower lacks an entry", () => {
    const progress = new Progress(11, LIMITS);
    progress.onSent(10, 0);
    expect(progress.maybeDecrease(10, 4)).toBe(true);
    expect(progress.next).toBe(5);
    expect(progress.isPaused).toBe(false);
  });

  it("lowers the match index and resends if a follower has lost acknowledged entries", () => {
    const progress = probingProgress(7);
    progress.onSent(9, 0);
    expect(progress.maybeDecrease(7, 2)).toBe(true);
    expect([progress.match, progress.next]).toEqual([2, 3]);
    expect(progress.isPaused).toBe(false);
  });

  it("does not treat a reply to an older probe as lost entries", () => {
    const progress = probingProgress(7);
    progress.onSent(9, 0);
    expect(progress.maybeDecrease(5, 2)).toBe(false);
    expect([progress.match, progress.next]).toEqual([7, 8]);
  });
});
