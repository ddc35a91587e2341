import { silentLogger, VirtualClock } from "@sagong/base";
import { describe, expect, it, onTestFinished, vi } from "vitest";
import { MemoryBackend } from "../backend/memory-backend.ts";
import { scanLease } from "../mvcc/scan-keys.ts";
import { WorkerJobThread } from "./worker-job-thread.ts";
import { TINY_LIMITS } from "../testing/tiny-limits.ts";
import { DamagedDatabaseError } from "../mvcc/damaged-database-error.ts";
import type { JobThread } from "../mvcc/job-host.ts";
import { MvccStore } from "../mvcc/mvcc-store.ts";

const RUN_KEYS = 600;
const MERGED_FILE = 8;

function put(store: MvccStore, key: string): void {
  store.put(key, { value: Uint8Array.of(1), lease: 0n });
  store.endTransaction();
}

/** Returns a store with four runs, whose merge has not begun. */
function createStore() {
  const backend = new MemoryBackend();
  const store = new MvccStore(backend, TINY_LIMITS);
  for (let run = 0; run < 4; run++) {
    for (let i = 0; i < RUN_KEYS; i++) put(store, `key-${i * (run + 1)}`);
    backend.commit();
    store.afterCommit();
  }
  return { store, backend, files: backend.indexFiles };
}

async function merge({ store, files } = createStore(), thread?: JobThread): Promise<string> {
  let resume: (() => void) | undefined;
  const offload = thread && { thread, wake: () => resume?.() };
  while (store.isMerging) {
    if (!store.mergeStep(1_000, offload)) await new Promise<void>((resolve) => (resume = resolve));
  }
  expect(store.index.runSet.runs.map(({ file }) => file)).toEqual([MERGED_FILE]);
  return Buffer.from(files.sealed.get(MERGED_FILE) ?? []).toString("base64");
}

function createThread(program?: string) {
  const clock = new VirtualClock();
  const warn = vi.fn<(message: string) => void>();
  const url = program === undefined ? undefined : new URL(`data:text/javascript,${program}`);
  const thread = new WorkerJobThread(clock, { ...silentLogger, warn }, url);
  onTestFinished(() => thread.close());
  return { thread, clock, warn };
}

describe("a merge in a worker thread", () => {
  it("writes the same run as the main thread, which makes no blocking read", async () => {
    const { thread, warn } = createThread();
    const parts = createStore();
    const read = vi.spyOn(parts.files, "read");
    const fetch = vi.spyOn(parts.files, "fetch");
    expect(await merge(parts, thread)).toBe(await merge());
    // Files in memory fetch by reading.
    expect(read).toHaveBeenCalledTimes(fetch.mock.calls.length);
    expect(warn).not.toHaveBeenCalled();
  });

  it("goes on when the worker ends after a part of the run", async () => {
    const { thread } = createThread();
    const parts = createStore();
    const call: JobThread["call"] = (request) => {
      const reply = thread.call(request);
      if (parts.files.sizeOf(MERGED_FILE) > 0) void thread.close();
      return reply;
    };
    expect(await merge(parts, { call })).toBe(await merge());
  });

  it.each([
    { fault: "cannot start", program: "throw new Error()", waitMs: 0 },
    { fault: "exits", program: "process.exit()", waitMs: 0 },
    { fault: "hangs", program: "setInterval(() => {}, 1000)", waitMs: 60_000 },
  ])("goes on when the worker $fault", async ({ program, waitMs }) => {
    const { thread, clock, warn } = createThread(program);
    const merged = merge(createStore(), thread);
    clock.advance(waitMs);
    expect(await merged).toBe(await merge());
    expect(warn).toHaveBeenCalledOnce();
  });

  it("reports damage at each step, and keeps its inputs, like a local merge", async () => {
    for (const thread of [createThread().thread, undefined]) {
      const parts = createStore();
      parts.files.sealed.get(1)?.fill(0, 3_000, 3_010);
      await expect(merge(parts, thread)).rejects.toThrow(DamagedDatabaseError);
      await expect(merge(parts, thread)).rejects.toThrow("of index file 1 is damaged");
      expect(parts.store.index.runSet.runs).toHaveLength(4);
    }
  });

  it("finishes only after a paused batch", () => {
    const { store } = createStore();
    store.phase.beginBatch(scanLease(store, 1n, () => {}));
    store.mergeStep(Infinity);
    expect(store.index.runSet.runs).toHaveLength(4);
    store.phase.commitBatch();
    store.afterCommit();
    expect(store.index.runSet.runs).toHaveLength(1);
  });

  it("leaves later merges to the writers while it lags", () => {
    const { store, backend } = createStore();
    const thread: JobThread = { call: () => new Promise(() => {}) };
    for (let i = 0; i < 200 * TINY_LIMITS.recentChangesMax; i++) {
      put(store, `later-${i}`);
      backend.commit();
      store.afterCommit();
      store.mergeStep(0, { thread, wake: () => {} });
    }
    expect(store.index.runSet.runs.length).toBeLessThan(50);
  });
});

it("hashes the same in a worker thread, during a clean-up and after the worker's end", async () => {
  const { thread, warn } = createThread();
  const { store, backend } = createStore();
  for (let i = 0; i < 500; i++) put(store, `${i % 300}`.repeat(1_000));
  backend.commit();
  store.log.flushToBackend();
  store.compact(store.revision - 100);
  const hash = async (revision: number, on?: JobThread): Promise<number> => {
    for (const steps = store.hash(revision, on); ;) {
      const { done, value } = steps.next();
      if (done) return value.hash;
      await value;
      store.compactStep(500);
    }
  };
  const call = vi.spyOn(thread, "call");
  expect(await hash(store.revision - 50, thread)).toBe(await hash(store.revision - 50));
  expect(call.mock.calls.length).toBeGreaterThan(1);
  expect(warn).not.toHaveBeenCalled();
  await thread.close();
  put(store, "pending");
  expect(await hash(0, thread)).toBe(await hash(0));
});
