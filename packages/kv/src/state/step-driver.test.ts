import { VirtualClock } from "@sagong/base";
import { describe, expect, it } from "vitest";
import { END_OF_TURN, type Steps, type Wait } from "../mvcc/steps.js";
import { StateFixture } from "../testing/state-fixture.js";
import { StepDriver } from "./step-driver.js";

function setup() {
  const { store } = new StateFixture();
  function* work(yielded: number | Wait): Steps<{ pins: number; generation: number }, Wait> {
    yield yielded;
    return { pins: store.pinCount, generation: store.phase.generation };
  }
  const driver = new StepDriver({ store, clock: new VirtualClock(), defer: setImmediate });
  return { store, driver, work };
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
