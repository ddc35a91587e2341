import { VirtualClock } from "@sagong/base";
import { expect, it } from "vitest";
import { createParentAliveCheck, isRunnerChild, ParentWatch } from "./parent-watch.ts";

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

it.each([
  ["a worker of vitest", { VITEST: "true" }, true, true],
  ["a worker of Jest", { JEST_WORKER_ID: "2" }, true, true],
  ["a file of node:test", { NODE_TEST_CONTEXT: "child-v8" }, false, true],
  ["a program", {}, false, false],
  ["a forked program", {}, true, false],
  ["a program that a test has started", { VITEST: "true" }, false, false],
])("isRunnerChild() recognizes %s", (_name, env, hasChannel, expected) => {
  expect(isRunnerChild(env, hasChannel)).toBe(expected);
});
