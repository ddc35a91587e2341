import { VirtualClock } from "@sagong/base";
import { expect, it } from "vitest";
import { runWriteLoad, type WriteLoad } from "./write-load.ts";

const LOAD: WriteLoad = {
  prefix: "p/",
  keyBytes: 16,
  valueBytes: 4,
  rate: 100,
  count: Number.POSITIVE_INFINITY,
  durationMs: 1000,
};

/** Advances the clock whenever no other work is left. */
async function runWithVirtualClock<T>(clock: VirtualClock, task: Promise<T>): Promise<T> {
  let isDone = false;
  const ended = task.finally(() => (isDone = true));
  while (!isDone) {
    await new Promise((resolve) => setImmediate(resolve));
    clock.advance(1);
  }
  return await ended;
}

it("runWriteLoad() keeps its rate, and writes each key once", async () => {
  const clock = new VirtualClock();
  const keys = new Set<string>();
  const client = {
    put: async ({ key }: { readonly key: Uint8Array }): Promise<void> => {
      keys.add(Buffer.from(key).toString("hex"));
    },
  };
  const { signal } = new AbortController();
  const load = runWriteLoad([client, client, client], LOAD, { clock, signal });
  const report = await runWithVirtualClock(clock, load);
  expect(keys.size).toBe(100);
  expect(report.writesPerSecond).toBeGreaterThan(95);
  expect(report.writesPerSecond).toBeLessThan(102);
  expect(report).toMatchObject({ slowest: 0, deviation: 0, errors: new Map() });
});

it("runWriteLoad() counts errors by message, and stops after its last write", async () => {
  const clock = new VirtualClock();
  const client = { put: () => Promise.reject(new Error("no space")) };
  const { signal } = new AbortController();
  const load = { ...LOAD, count: 7 };
  const report = await runWithVirtualClock(
    clock,
    runWriteLoad([client, client], load, { clock, signal }),
  );
  expect([...report.errors]).toEqual([["no space", 7]]);
});
