import { silentLogger, VirtualClock } from "@sagong/base";
import { expect, it } from "vitest";
import { WaitingProposals } from "./waiting-proposals.ts";

it("onNoLeader() drops the proposals after five seconds", () => {
  const clock = new VirtualClock();
  const waiting = new WaitingProposals({ clock, logger: silentLogger });
  waiting.add(Uint8Array.of(1));
  const isKept = [0, 4_999, 1].map((ms) => {
    clock.advance(ms);
    waiting.onNoLeader();
    return waiting.bytes > 0;
  });
  expect(isKept).toEqual([true, true, false]);
});
