import { forbidden, NODES } from "@sagong/api";
import { silentLogger, VirtualClock } from "@sagong/base";
import { advanceClock, settle } from "@sagong/insight/fork";
import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import { WorkQueue } from "./work-queue.ts";

function createQueue(work: (key: string) => Promise<void>, workers?: number) {
  const clock = new VirtualClock();
  return { clock, queue: new WorkQueue(work, { clock, logger: silentLogger }, workers) };
}

/** Work that lasts until the test ends it. */
function createGatedWork() {
  const begun: string[] = [];
  const ends = new Map<string, () => void>();
  const work = (key: string): Promise<void> => {
    begun.push(key);
    return new Promise((resolve) => void ends.set(key, resolve));
  };
  return { begun, work, end: (key: string) => ends.get(key)?.() };
}

describe("WorkQueue", () => {
  it("add() processes a key once, however often it is added while queued", async () => {
    const worked: string[] = [];
    const { queue } = createQueue(async (key) => void worked.push(key));
    for (const key of ["a", "b", "a", "a"]) queue.add(key);
    expect(worked).toEqual([]); // `add()` never starts the work itself.
    await settle();
    expect(worked).toEqual(["a", "b"]);
  });

  it("Q4: lets a timer run between keys whose work never waits", async () => {
    const timers = new VirtualClock();
    let worked = 0;
    const clock = {
      monotonicMs: () => worked, // Each key takes a millisecond.
      wallMs: () => worked,
      schedule: timers.schedule.bind(timers),
    };
    const queue = new WorkQueue(async () => void worked++, { clock, logger: silentLogger });
    for (let i = 0; i < 1_000; i++) queue.add(String(i));
    await settle();
    expect(worked).toBe(100);
    await advanceClock(timers, 1);
    expect(worked).toBe(1_000);
  });

  it("warns once if the user lacks a permission", async () => {
    const clock = new VirtualClock();
    const warned: unknown[] = [];
    const logger = { ...silentLogger, warn: (_: string, fields?: object) => warned.push(fields) };
    const why = 'User "u" cannot get resource "nodes" in API group "" at the cluster scope';
    const refuse = () => Promise.reject(forbidden(why, { resource: NODES, name: "n" }));
    const queue = new WorkQueue(refuse, { clock, logger });
    queue.add("a");
    queue.add("b");
    await advanceClock(clock, 60_000);
    expect(warned).toEqual([{ key: "a", failures: 10, error: `nodes "n" is forbidden: ${why}` }]);
  });

  it("add() requeues a key that is being processed", async () => {
    const { begun, work, end } = createGatedWork();
    const { queue } = createQueue(work);
    queue.add("a");
    await settle();
    queue.add("a");
    queue.add("a");
    await settle();
    expect(begun).toEqual(["a"]);
    end("a");
    await settle();
    expect(begun).toEqual(["a", "a"]);
  });

  it("processes keys in arrival order, and each worker handles one key at a time", async () => {
    const { begun, work, end } = createGatedWork();
    const { queue } = createQueue(work, 2);
    for (const key of ["a", "b", "c", "d"]) queue.add(key);
    await settle();
    expect(begun).toEqual(["a", "b"]);
    end("b");
    await settle();
    expect(begun).toEqual(["a", "b", "c"]);
  });

  it("retries with a backoff that doubles from 5 ms and resets after a success", async () => {
    const times: number[] = [];
    let failing = 4;
    const { clock, queue } = createQueue(async () => {
      times.push(clock.monotonicMs());
      if (failing-- > 0) throw new Error("not yet");
    });
    queue.add("a");
    await advanceClock(clock, 1_000);
    expect(times).toEqual([0, 5, 15, 35, 75]);
    failing = 1;
    queue.add("a");
    await advanceClock(clock, 1_000);
    expect(times.slice(5)).toEqual([1_000, 1_005]);
  });

  it("waits 1,000 s at most between retries", async () => {
    const times: number[] = [];
    const { clock, queue } = createQueue(async () => {
      times.push(clock.monotonicMs());
      throw new Error("never");
    });
    queue.add("a");
    await advanceClock(clock, 6_000_000);
    const gaps = times.slice(1).map((time, i) => time - (times[i] ?? 0));
    expect(Math.max(...gaps)).toBe(1_000_000);
    await queue.close();
  });

  it("addAfter() uses the earliest of several delays", async () => {
    const times: number[] = [];
    const { clock, queue } = createQueue(async () => void times.push(clock.monotonicMs()));
    queue.addAfter("a", 500);
    queue.addAfter("a", 100);
    queue.addAfter("a", 300);
    await advanceClock(clock, 1_000);
    expect(times).toEqual([100]);
  });

  it("throttle() coalesces adds for an expensive key without delaying other keys", async () => {
    const worked: string[] = [];
    const { clock, queue } = createQueue(async (key) => {
      worked.push(`${key} ${clock.monotonicMs()}`);
      queue.throttle(key, key === "large" ? 5_000 : 99);
    });
    queue.add("large");
    for (let i = 0; i < 30; i++) {
      await advanceClock(clock, 1);
      queue.add("large");
      queue.addAfter("large", 3);
    }
    queue.add("small");
    await settle();
    queue.add("small");
    await advanceClock(clock, 1_000);
    expect(worked).toEqual(["large 0", "small 30", "small 30", "large 50"]);
    queue.add("large"); // The pause is over.
    await settle();
    expect(worked.at(-1)).toBe("large 1030");
  });

  it("close() waits for running work, and starts no more", async () => {
    const { begun, work, end } = createGatedWork();
    const { clock, queue } = createQueue(work, 1);
    for (const key of ["a", "b"]) queue.add(key);
    queue.addAfter("c", 10);
    await settle();
    queue.add("a");
    let closed = false;
    const closing = queue.close().then(() => {
      closed = true;
    });
    await advanceClock(clock, 100);
    expect(closed).toBe(false);
    end("a");
    await closing;
    await advanceClock(clock, 100);
    expect(begun).toEqual(["a"]);
    expect(clock.nextAtMs()).toBeUndefined();
  });

  it("Q1 Q2: never processes a key concurrently, and always processes it after its last add()", async () => {
    const step = fc.record({
      key: fc.constantFrom("a", "b", "c"),
      delayMs: fc.option(fc.integer({ min: 0, max: 20 })),
      waitMs: fc.integer({ min: 0, max: 10 }),
    });
    const property = fc.property(fc.array(step, { maxLength: 20 }), async (steps) => {
      const clock = new VirtualClock();
      const active = new Set<string>();
      const dueMs = new Map<string, number>();
      const begunMs = new Map<string, number>();
      const queue = new WorkQueue(
        async (key) => {
          expect(active.has(key)).toBe(false);
          active.add(key);
          begunMs.set(key, clock.monotonicMs());
          await new Promise<void>((resolve) => void clock.schedule(7, resolve));
          active.delete(key);
        },
        { clock, logger: silentLogger },
        2,
      );
      for (const { key, delayMs, waitMs } of steps) {
        dueMs.set(key, clock.monotonicMs());
        if (delayMs === null) queue.add(key);
        else queue.addAfter(key, delayMs);
        await advanceClock(clock, waitMs);
      }
      await advanceClock(clock, 1_000);
      for (const [key, atMs] of dueMs) expect(begunMs.get(key)).toBeGreaterThanOrEqual(atMs);
    });
    await fc.assert(property, { numRuns: 20 });
  });
});
