import { VirtualClock } from "@sagong/base";
import { describe, expect, it } from "vitest";
import type { MvccStore } from "../mvcc/mvcc-store.ts";
import { BYTES_PER_KEY, END_OF_TURN, type Steps, type Wait } from "../mvcc/steps.ts";
import { StateFixture } from "../testing/state-fixture.ts";
import { StepDriver } from "./step-driver.ts";

function setup() {
  const { store } = new StateFixture();
  function* work(yielded: number | Wait): Steps<{ pins: number; generation: number }, Wait> {
    yield yielded;
    return { pins: store.pinCount, generation: store.phase.generation };
  }
  const driver = new StepDriver({ store, clock: new VirtualClock(), defer: setImmediate });
  return { store, driver, work };
}

/** `start` begins endless work, and `runTurns` returns the owners of each turn's steps. */
function setupTurns() {
  const { store } = new StateFixture();
  const clock = { nowMs: 0, monotonicMs: () => clock.nowMs };
  const deferred: (() => void)[] = [];
  const driver = new StepDriver({ store, clock, defer: (callback) => deferred.push(callback) });
  const owners: unknown[] = [];
  function* work(owner: unknown, step: () => number): Steps<void> {
    yield END_OF_TURN;
    for (;;) {
      owners.push(owner);
      yield step();
    }
  }
  const start = (owner: unknown, step: () => number): void =>
    void driver.run(work(owner, step), { owner });
  const runTurns = async (count: number): Promise<unknown[][]> => {
    const turns: unknown[][] = [];
    while (turns.length < count) {
      for (const callback of deferred.splice(0)) callback();
      turns.push(owners.splice(0));
      await new Promise(setImmediate);
    }
    return turns;
  };
  return { store, clock, start, runTurns };
}

describe("StepDriver.run()", () => {
  it("returns the result of short work at once, and pins only long work", async () => {
    const { store, driver, work } = setup();
    expect(driver.run(work(0), { pins: true })).toMatchObject({ pins: 0 });
    expect(await driver.run(work(END_OF_TURN), { pins: true })).toMatchObject({ pins: 1 });
    expect(store.pinCount).toBe(0);
  });

  it("releases the pin when a wait fails or the client leaves", async () => {
    const { store, driver, work } = setup();
    const error = new Error("gone");
    await expect(driver.run(work(Promise.reject(error)), { pins: true })).rejects.toBe(error);
    const signal = AbortSignal.abort(error);
    await expect(driver.run(work(END_OF_TURN), { pins: true, signal })).rejects.toBe(error);
    expect(store.pinCount).toBe(0);
  });

  it.each<[string, (store: MvccStore, clock: { nowMs: number }) => number]>([
    ["keys", ({ limits }) => limits.sliceKeys / 2],
    [
      "bytes that it reads",
      ({ reads, limits }) => {
        const bytes = (limits.sliceKeys * BYTES_PER_KEY) / 2;
        return reads.take({ id: "", bytes, read: () => 0, fetch: async () => 0 });
      },
    ],
    ["time", (_store, clock) => (clock.nowMs++, 0)],
  ])("shares one budget of %s per turn between all work", async (_, step) => {
    const { store, clock, start, runTurns } = setupTurns();
    for (let i = 0; i < 50; i++) start(i, () => step(store, clock));
    expect((await runTurns(20)).map(({ length }) => length)).toEqual(Array(20).fill(2));
  });

  it("gives each owner the same share, and the member's own work every second turn", async () => {
    const { start, runTurns } = setupTurns();
    for (let i = 0; i < 100; i++) start("flood", () => END_OF_TURN);
    start("quiet", () => END_OF_TURN);
    expect((await runTurns(10)).flat().filter((owner) => owner === "quiet")).toHaveLength(5);
    for (let i = 0; i < 100; i++) start(i, () => END_OF_TURN);
    start(undefined, () => END_OF_TURN);
    expect((await runTurns(10)).flat().filter((owner) => owner === undefined)).toHaveLength(5);
  });

  it.each([false, true])(
    "ends pinned work at a snapshot (already installed: %s)",
    async (isInstalled) => {
      const { store, driver, work } = setup();
      const run = driver.run(work(END_OF_TURN), { pins: true });
      store.phase.beginReplacement();
      if (isInstalled) store.phase.endReplacement();
      await expect(run).rejects.toMatchObject({ code: "leaderChanged" });
    },
  );

  it("continues unpinned work and starts new work only after a snapshot", async () => {
    const { store, driver, work } = setup();
    const earlier = driver.run(work(END_OF_TURN));
    store.phase.beginReplacement();
    const later = driver.run(work(END_OF_TURN), { pins: true });
    await new Promise(setImmediate);
    store.phase.endReplacement();
    expect([await earlier, await later]).toMatchObject([{ generation: 1 }, { generation: 1 }]);
  });
});
