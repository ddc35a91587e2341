import { silentLogger, sleep, VirtualClock } from "@sagong/base";
import { expect, it } from "vitest";
import type { Copy } from "./copy.ts";
import { keepCurrent } from "./keep-current.ts";

it("keepCurrent() waits twice as long for each new watch that delivers nothing", async () => {
  const clock = new VirtualClock();
  const stop = new AbortController();
  const openedMs: number[] = [];
  const copy = {
    clock,
    store: { revision: 1, compactRevision: 0 },
    declarations: {},
    lessor: { all: () => [] },
    auth: {},
    sourceRevision: async () => 2,
    source: {
      urls: [],
      async *watchFrom(_revision: number, signal: AbortSignal) {
        openedMs.push(clock.monotonicMs());
        await sleep(clock, 3_600_000, signal);
        yield* [];
      },
      compactRevision: async () => 0,
      authState: async () => ({}),
      leaseIds: async () => new Set(),
      leaseTtls: async () => new Map(),
    },
  };
  const options = { logger: silentLogger, compareIntervalMs: 0, problems: new Map() };
  // The loops use only these parts.
  const work = keepCurrent(copy as unknown as Copy, {
    ...options,
    onLost: (error) => stop.abort(error),
    signal: stop.signal,
  });
  for (let second = 0; second < 120; second++) {
    await new Promise((resolve) => setImmediate(resolve));
    clock.advance(1_000);
  }
  stop.abort();
  await work;
  const waits = openedMs.slice(1).map((atMs, i) => atMs - (openedMs[i] ?? 0));
  expect(waits.map((ms) => Math.floor(ms / 15_000))).toEqual([1, 2, 4]);
});
