import { delay, VirtualClock } from "@sagong/base";
import { beforeEach, describe, expect, it, vi } from "vitest";
import { awaitWithClock } from "../../test/random-delays.ts";
import { WriteQueues } from "./write-queues.ts";

let clock: VirtualClock;
let queues: WriteQueues;
let version: number;
let attempts: number;
beforeEach(() => {
  clock = new VirtualClock();
  queues = new WriteQueues(clock);
  version = 0;
  attempts = 0;
});

/** A compare-and-set. `admit` runs between its read and its write. */
function write(admit: () => Promise<unknown>, server = queues): Promise<number> {
  return server.run("a", undefined, async () => {
    attempts++;
    const expected = version;
    await admit();
    return version === expected ? ++version : undefined;
  });
}

function runAtOnce(count: number, start: () => Promise<unknown>): Promise<unknown> {
  return awaitWithClock(clock, Promise.all(Array.from({ length: count }, start)));
}

describe("WriteQueues.run()", () => {
  it("needs neither a timer nor a signal for a write without a rival (WQ1)", async () => {
    const schedule = vi.spyOn(clock, "schedule");
    const request = {
      get signal(): never {
        throw new Error("the signal was read");
      },
    };
    expect(await queues.run("a", request, async () => 1)).toBe(1);
    expect(schedule).not.toHaveBeenCalled();
    expect(queues.has("a")).toBe(false);
  });

  it("retries until the timeout, and lets other writes pass meanwhile (WQ2)", async () => {
    queues = new WriteQueues(clock, 1_000);
    const loser = queues.run("a", undefined, () => delay(clock, 10));
    await runAtOnce(1, () => write(async () => {}));
    expect(clock.monotonicMs()).toBeLessThan(20);
    await expect(awaitWithClock(clock, loser)).rejects.toMatchObject({ code: 504 });
    expect(clock.monotonicMs()).toBeGreaterThanOrEqual(1_000);
    expect(queues.has("a")).toBe(false);
  });

  it("drops a waiting write when its request ends (WQ2)", async () => {
    const first = write(() => delay(clock, 10));
    const abort = new AbortController();
    const dropped = queues.run("a", abort, async () => ++version);
    const last = write(async () => {});
    abort.abort();
    await expect(dropped).rejects.toMatchObject({ reason: "Timeout" });
    expect(await awaitWithClock(clock, Promise.all([first, last]))).toEqual([1, 2]);
  });

  it.each([1, 2])(
    "does not deadlock if webhooks write the object through %i servers (WQ3)",
    async (count) => {
      const servers = Array.from({ length: count }, () => new WriteQueues(clock));
      let started = 0;
      await runAtOnce(20, () => {
        const index = started++;
        let nested: Promise<number> | undefined;
        const webhook = () =>
          (nested ??= write(() => delay(clock, 1), servers[(index + 1) % count]));
        return write(() => delay(clock, 1).then(webhook), servers[index % count]);
      });
      expect(version).toBe(40);
    },
  );

  it("lets a write pass an attempt that hangs (WQ3)", async () => {
    void write(() => new Promise(() => {}));
    expect(await runAtOnce(1, () => write(async () => {}))).toEqual([1]);
  });

  it("needs at most two attempts per write behind a slow webhook", async () => {
    await runAtOnce(30, () => write(() => delay(clock, 300)));
    expect(version).toBe(30);
    expect(attempts).toBeLessThanOrEqual(60);
  });

  it.each([2, 8])(
    "lets a server win that is %i times slower than a busy one (WQ4)",
    async (factor) => {
      const slow = write(() => delay(clock, 2 * factor), new WriteQueues(clock));
      await runAtOnce(500, () => write(() => delay(clock, 2)));
      expect(await awaitWithClock(clock, slow)).toBeLessThan(300);
    },
  );
});
