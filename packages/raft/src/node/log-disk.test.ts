/**
 * Tests that waiting for the disk does not slow down other tasks, and that each waiter gets its
 * turn.
 */
import { describe, expect, it } from "vitest";
import type { LogStorage } from "../storage/log-storage.ts";
import { MemoryLogStorage } from "../storage/memory-log-storage.ts";
import { LogDisk } from "./log-disk.ts";

/** A disk whose appends finish when the test decides. */
function slowDisk() {
  const ends: (() => void)[] = [];
  const memory = MemoryLogStorage.create({ index: 0, term: 0, confState: { voters: [1n] } });
  const storage: LogStorage = {
    stored: memory.stored,
    append: () => new Promise((resolve) => ends.push(resolve)),
    compact: (snapshot) => memory.compact(snapshot),
    reset: (snapshot) => memory.reset(snapshot),
    close: () => memory.close(),
  };
  return { disk: new LogDisk({ storage }), end: () => ends.shift()?.() };
}

const turn = (): Promise<void> => new Promise((resolve) => setImmediate(resolve));

describe("LogDisk", () => {
  it("runExclusively() waits without polling the event loop", async () => {
    const { disk, end } = slowDisk();
    const before = process.getActiveResourcesInfo().filter((kind) => kind === "Immediate").length;
    const write = disk.write({});
    const order: string[] = [];
    const action = disk.runExclusively(async () => void order.push("exclusive"));
    await turn();
    await turn();
    const after = process.getActiveResourcesInfo().filter((kind) => kind === "Immediate").length;
    expect(after).toBe(before);
    expect(order).toEqual([]);
    end();
    await Promise.all([write, action]);
    expect(order).toEqual(["exclusive"]);
    expect(disk.isBusy).toBe(false);
  });

  it("runExclusively() runs after the current write and before the next write", async () => {
    const { disk, end } = slowDisk();
    const order: string[] = [];
    const writes = disk.write({}).then(() => order.push(`write, busy ${String(disk.isBusy)}`));
    const action = disk.runExclusively(async () => {
      order.push("exclusive");
      await turn();
    });
    await turn();
    end();
    await Promise.all([writes, action]);
    expect(order).toEqual(["exclusive", "write, busy true"]);
  });

  it("idle() and exclusively() settle if the disk is stopped during a hung write", async () => {
    const { disk } = slowDisk();
    void disk.write({});
    let isDone = false;
    const waits = Promise.all([
      disk.waitUntilIdle(),
      disk.runExclusively(async () => {
        isDone = true;
      }),
    ]);
    await turn();
    disk.stop();
    await waits;
    expect(isDone).toBe(false);
  });
});
