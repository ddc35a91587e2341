import { VirtualClock } from "@sagong/base";
import { expect, it } from "vitest";
import { DelayedAppends } from "./delayed-appends.ts";

it("DelayedAppends fires once after its delay, unless it is stopped", () => {
  const clock = new VirtualClock();
  let due = 0;
  const held = new DelayedAppends(clock, 25, () => due++);
  held.afterTurn(false);
  clock.advance(100);
  held.afterTurn(true);
  clock.advance(20);
  held.afterTurn(true);
  expect(due).toBe(0);
  clock.advance(5);
  expect(due).toBe(1);
  clock.advance(100);
  expect(due).toBe(1);
  held.afterTurn(true);
  held.stop();
  clock.advance(100);
  expect(due).toBe(1);
});
