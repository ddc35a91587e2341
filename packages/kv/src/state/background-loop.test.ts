import { VirtualClock } from "@sagong/base";
import { describe, expect, it } from "vitest";
import { END_OF_TURN } from "../mvcc/steps.ts";
import { StateFixture } from "../testing/state-fixture.ts";
import { BackgroundLoop } from "./background-loop.ts";
import { StepDriver } from "./step-driver.ts";

function setup(outcomes: readonly ("more" | "later" | "idle" | Error)[]) {
  const clock = new VirtualClock();
  const deferred: (() => void)[] = [];
  const errors: unknown[] = [];
  let steps = 0;
  const { store } = new StateFixture();
  const driver = new StepDriver({
    store,
    clock,
    defer: (callback) => void deferred.push(callback),
  });
  const parts = { driver, clock, onError: (error: unknown) => errors.push(error) };
  const loop = new BackgroundLoop(parts, function* (pause) {
    for (;;) {
      const outcome = outcomes[steps++] ?? "idle";
      if (outcome instanceof Error) throw outcome;
      if (outcome === "idle") return;
      yield outcome === "more" ? END_OF_TURN : pause(100);
    }
  });
  const turn = async (): Promise<void> => {
    await new Promise(setImmediate);
    deferred.shift()?.();
    await new Promise(setImmediate);
  };
  return { clock, loop, turn, errors, steps: () => steps };
}

describe("BackgroundLoop", () => {
  it("runs one step per event loop turn while there is work, and sleeps when idle", async () => {
    const { loop, turn, steps } = setup(["more", "more", "idle"]);
    loop.wake();
    loop.wake();
    for (let i = 0; i < 5; i++) await turn();
    expect(steps()).toBe(3);
    await loop.waitUntilIdle();
  });

  it("pauses when asked to, and resumes early on wake()", async () => {
    const { loop, turn, clock, steps } = setup(["later", "later", "idle"]);
    loop.wake();
    await turn();
    clock.advance(99);
    await turn();
    expect(steps()).toBe(1);
    clock.advance(1);
    await turn();
    expect(steps()).toBe(2);
    loop.wake();
    await turn();
    expect(steps()).toBe(3);
  });

  it("idle() resolves when the work is done, not before", async () => {
    const { loop, turn } = setup(["more", "idle"]);
    loop.wake();
    let done = false;
    const idle = loop.waitUntilIdle().then(() => (done = true));
    await turn();
    expect(done).toBe(false);
    await turn();
    await idle;
  });

  it("starts again after its work has ended, and runs no step after close()", async () => {
    const { loop, turn, errors, steps } = setup(["idle", "later"]);
    loop.wake();
    await turn();
    loop.wake();
    await turn();
    loop.close();
    await turn();
    await loop.waitUntilIdle();
    expect([steps(), errors]).toEqual([2, []]);
  });

  it("stops and reports when a step throws", async () => {
    const { loop, turn, errors, steps } = setup([new Error("broken")]);
    loop.wake();
    await turn();
    loop.wake();
    await turn();
    expect(steps()).toBe(1);
    expect(errors).toEqual([new Error("broken")]);
    await loop.waitUntilIdle();
  });
});
