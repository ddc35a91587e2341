import { VirtualClock } from "@sagong/base";
import { describe, expect, it } from "vitest";
import { CommitNotices } from "./commit-notices.ts";

const USED = { hasClients: true };
const UNUSED = { hasClients: false };

function setup() {
  const clock = new VirtualClock();
  const seen = { due: 0 };
  const notices = new CommitNotices(clock, { idleMs: 25, onDue: () => seen.due++ });
  return { clock, notices, seen };
}

describe("CommitNotices", () => {
  it("delays commit notices by two milliseconds, and fires once for all of them", () => {
    const { clock, notices, seen } = setup();
    notices.afterTurn(true, USED);
    clock.advance(1);
    notices.afterTurn(true, USED);
    expect([notices.areHeld, seen.due]).toEqual([true, 0]);
    clock.advance(1);
    expect([notices.areHeld, seen.due]).toEqual([false, 1]);
    notices.afterTurn(false, UNUSED); // That turn has sent the notice.
    clock.advance(10);
    expect([notices.areHeld, seen.due]).toEqual([true, 1]);
  });

  it("uses a longer delay for an idle follower, until a client uses that follower", () => {
    const { clock, notices, seen } = setup();
    notices.afterTurn(true, UNUSED);
    clock.advance(24);
    expect(seen.due).toBe(0);
    clock.advance(1);
    expect(seen.due).toBe(1);
    notices.afterTurn(true, UNUSED);
    clock.advance(10);
    notices.afterTurn(true, USED);
    clock.advance(2);
    expect(seen.due).toBe(2);
    clock.advance(100);
    expect(seen.due).toBe(2);
  });

  it("sends notices without delay for one second after a follower forwards a write", () => {
    const { clock, notices } = setup();
    notices.onForwarded();
    expect(notices.areHeld).toBe(false);
    clock.advance(1_000);
    expect(notices.areHeld).toBe(false);
    clock.advance(1);
    expect(notices.areHeld).toBe(true);
  });

  it("does not fire after it is stopped", () => {
    const { clock, notices, seen } = setup();
    notices.afterTurn(true, USED);
    notices.stop();
    clock.advance(10);
    expect(seen.due).toBe(0);
  });
});
