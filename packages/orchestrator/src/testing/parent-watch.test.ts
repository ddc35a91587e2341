import { VirtualClock } from "@sagong/base";
import { expect, it } from "vitest";
import { createParentAliveCheck, ParentWatch } from "./parent-watch.js";

it("ParentWatch reports once that the parent is gone, and stays silent after close()", () => {
  const clock = new VirtualClock();
  let isThere = true;
  let told = 0;
  const options = { clock, isThere: () => isThere, onGone: () => told++ };
  new ParentWatch(options);
  new ParentWatch(options).close();
  clock.advance(10_000);
  expect(told).toBe(0);
  isThere = false;
  clock.advance(10_000);
  expect(told).toBe(1);
});

it("createParentAliveCheck() finds the parent of this process", () => {
  expect(createParentAliveCheck()()).toBe(true);
});
