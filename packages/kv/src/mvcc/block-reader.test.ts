/** Counts what gets and lists read from the database. */
import { encodeUtf8, randomBelow, seededRandom } from "@sagong/base";
import { describe, expect, it } from "vitest";
import { openRange } from "../apply/range-cursor.ts";
import { MemoryBackend } from "../backend/memory-backend.ts";
import { RangeRequest } from "../gen/rpc.ts";
import { type FileSpan, SPACE_BLOCK } from "./backend.ts";
import { MvccStore } from "./mvcc-store.ts";
import { blockKey } from "./revision.ts";
import { limitsForMemory, type StoreLimits } from "./store-limits.ts";

const KEYS = 6_000;
const VALUE_BYTES = 700;
/** The store is about five times as large. */
const MEMORY_BYTES = 1024 * 1024;
const LIMITS: StoreLimits = {
  ...limitsForMemory(MEMORY_BYTES, Infinity),
  // These two hold what one step reads, whatever the store's size.
  heldBytesMax: 2 * MEMORY_BYTES,
  fetchedBytesMax: 8 * MEMORY_BYTES,
  recentChangesMax: 500,
  directoryPageBlocks: 16,
  dryRunMsMax: Infinity,
  slowFetches: Infinity,
};
const ORDERS = {
  ascending: (i: number) => i,
  descending: (i: number) => KEYS - 1 - i,
  scattered: (i: number) => (i * 2_719) % KEYS,
};

class CountingBackend extends MemoryBackend {
  readonly counts = { reads: 0, bytes: 0, wholeBlocks: 0, otherReads: 0 };
  nowMs = 0;
  readMs = 0;

  override get(key: Uint8Array, span?: FileSpan): Uint8Array | undefined {
    const bytes = super.get(key, span);
    this.nowMs += this.readMs;
    this.counts[key[0] === SPACE_BLOCK ? "reads" : "otherReads"]++;
    this.counts.bytes += bytes?.length ?? 0;
    if (key[0] === SPACE_BLOCK && !span) this.counts.wholeBlocks++;
    return bytes;
  }
}

const keyOf = (i: number): string => `/registry/pods/${String(i).padStart(6, "0")}`;
const rangeOf = (from: number, to: number): RangeRequest =>
  RangeRequest.create({ key: encodeUtf8(keyOf(from)), rangeEnd: encodeUtf8(keyOf(to)) });
const getOf = (i: number): RangeRequest => RangeRequest.create({ key: encodeUtf8(keyOf(i)) });

/** Returns a store whose cache has no blocks. */
function fill(order: keyof typeof ORDERS, limits: Partial<StoreLimits> = {}) {
  const backend = new CountingBackend();
  backend.isGathering = true;
  const clock = { monotonicMs: () => backend.nowMs };
  const store = new MvccStore(backend, { ...LIMITS, ...limits }, clock);
  for (let i = 0; i < KEYS; i++) {
    store.put(keyOf(ORDERS[order](i)), { value: new Uint8Array(VALUE_BYTES), lease: 0n });
    store.endTransaction();
    backend.commit();
    store.afterCommit();
    if (i % 500 === 499) backend.write();
  }
  while (store.isMerging) store.mergeStep(Infinity);
  const { log } = store;
  for (
    let one = log.directory.after({ main: 0, sub: 0 });
    one;
    one = log.directory.after(one.first)
  ) {
    log.release(one);
  }
  store.reads.counts.blocking = 0;
  /** Returns the reads of the requests, and the size of their answers. */
  const measure = async (...requests: RangeRequest[]) => {
    Object.assign(backend.counts, { reads: 0, bytes: 0, wholeBlocks: 0, otherReads: 0 });
    let returned = 0;
    for (const request of requests) {
      const cursor = openRange({ store }, request);
      do await cursor.readAhead();
      while (!cursor.step());
      returned += cursor.byteLength;
    }
    return { ...backend.counts, returned };
  };
  return { store, backend, measure };
}

function randomGets(count: number, seed = 1): RangeRequest[] {
  const random = seededRandom(seed);
  return Array.from({ length: count }, () => getOf(randomBelow(random, KEYS)));
}

describe("a get", () => {
  it("reads its value and its block's table, and later only the value", async () => {
    const { measure } = fill("ascending", { tableCacheBytes: 64 * MEMORY_BYTES });
    const first = await measure(getOf(100));
    expect(first.reads).toBe(2);
    expect(first.bytes).toBeLessThan(1.6 * first.returned);
    const second = await measure(getOf(101));
    expect(second.reads).toBe(1);
    expect(second.bytes).toBeLessThan(second.returned);
    expect((await measure(getOf(101))).reads).toBe(0);
  });

  it("reads one value and at most one page of the index in a store of five times the memory", async () => {
    const { store, measure } = fill("scattered", { heldBytesMax: MEMORY_BYTES / 16 });
    await measure(...randomGets(200));
    store.reads.counts.blocking = 0;
    const { reads, bytes, otherReads, returned } = await measure(...randomGets(1_000, 2));
    expect(reads).toBeLessThanOrEqual(1_000);
    expect(bytes).toBeLessThan(1.05 * returned);
    expect(otherReads).toBe(0);
    expect(store.reads.counts.blocking - reads).toBeLessThan(1_000);
  });

  it("waits only once for a slow disk if the block's table is not in memory", async () => {
    const { store, backend, measure } = fill("ascending", { tableCacheBytes: 64 * MEMORY_BYTES });
    backend.readMs = 2;
    await measure(getOf(1_000), getOf(2_000), getOf(3_000));
    store.reads.counts.blocking = 0;
    expect((await measure(getOf(100), getOf(200))).reads).toBe(2);
    const { reads, wholeBlocks } = await measure(getOf(101));
    expect([reads, wholeBlocks, store.reads.counts.blocking]).toEqual([1, 0, 0]);
  });

  it("counts a repeated dry run as one miss", async () => {
    const { store, backend, measure } = fill("ascending");
    backend.readMs = 2;
    await measure(...randomGets(10));
    const waits = Array.from({ length: 10 }, () =>
      Promise.resolve(openRange({ store }, getOf(KEYS - 100)).readAhead()),
    );
    await Promise.all(waits);
    expect(backend.counts.wholeBlocks).toBe(0);
  });

  it.each([
    ["its value", 100, /revision 2\.0 has checksum/],
    ["the table", -20, /the block at revision 2\.0 is damaged: checksum/],
  ])("reports damage in %s", async (_, at, message) => {
    const { backend, measure } = fill("ascending", { tableCacheBytes: 0 });
    const block = new Uint8Array(backend.get(blockKey(2, 0)) ?? []);
    block[(at + block.length) % block.length] = 0x55;
    backend.put(blockKey(2, 0), block);
    await expect(measure(getOf(0))).rejects.toThrow(message);
  });
});

describe.each([
  ["fast", 0],
  ["slow", 2],
])("a list on a %s disk", (_, readMs) => {
  it.each(["ascending", "descending"] as const)(
    "reads each block of %s keys once",
    async (order) => {
      const { store, backend, measure } = fill(order);
      backend.readMs = readMs;
      const { reads, bytes, wholeBlocks } = await measure(rangeOf(0, KEYS));
      expect(wholeBlocks).toBeLessThanOrEqual(store.log.directory.size);
      expect(reads).toBeLessThan(1.3 * store.log.directory.size);
      expect(bytes).toBeLessThan(1.05 * store.log.bytes);
    },
  );

  it("reads about the bytes that it returns for scattered keys", async () => {
    const { store, backend, measure } = fill("scattered", { heldBytesMax: MEMORY_BYTES });
    backend.readMs = readMs;
    const { bytes, returned } = await measure(rangeOf(0, KEYS));
    expect(bytes).toBeLessThan(1.3 * returned);
    // The disk counts as slow after a few reads, which ends the step.
    expect(store.reads.counts.blocking * readMs).toBeLessThan(50);
  });
});

describe("repeated lists", () => {
  it("read nothing once the cache has their blocks", async () => {
    const { store, measure } = fill("scattered", { heldBytesMax: 8 * MEMORY_BYTES });
    expect((await measure(rangeOf(0, KEYS))).bytes).toBeLessThan(1.3 * store.log.bytes);
    expect((await measure(rangeOf(0, KEYS))).bytes).toBeLessThan(0.01 * store.log.bytes);
  });
});
