import { assertDefined, decodeUtf8, equalBytes, VirtualClock } from "@sagong/base";
import type { EncodedMessage } from "@sagong/rpc/message";
import * as fc from "fast-check";
import { describe, expect, it, vi } from "vitest";
import { type RangeRequest, RangeResponse, SortOrder, SortTarget } from "../gen/rpc.ts";
import { Lessor } from "../lease/lessor.ts";
import { StoreLoader } from "../mvcc/open-store.ts";
import { runAll } from "../mvcc/steps.ts";
import { rangeRequest, StateFixture, text } from "../testing/state-fixture.ts";
import { ChunkPool } from "./chunk-pool.ts";
import { openRange, type ReadableState } from "./range-cursor.ts";
import { range } from "./range.ts";

const HEADER = { clusterId: 1n, memberId: 2n, revision: 3, raftTerm: 4 };
const ALL = { rangeEnd: text("\0") };

function answerOf(state: ReadableState, request: RangeRequest, pool?: ChunkPool): EncodedMessage {
  const cursor = openRange(state, request, pool ? { pool } : {});
  while (!cursor.step());
  return cursor.finish(HEADER);
}

function decodeAnswer(state: ReadableState, request: RangeRequest): RangeResponse {
  return RangeResponse.decode(answerOf(state, request).toBytes());
}

/**
 * Returns a store whose keys have `valueBytes` bytes each and span several revisions. Some are
 * deleted.
 */
function createFilledFixture(keys: number, valueBytes: number): StateFixture {
  const fixture = new StateFixture();
  for (let i = 0; i < keys; i++) {
    fixture.put(`key ${(i * 7) % keys}`, "v".repeat(valueBytes));
    if (i % 50 === 0) fixture.backend.commit();
  }
  return fixture;
}

/** Runs the cursor to its end. `between` is called before each step except the first. */
function runCursor(
  fixture: StateFixture,
  request: RangeRequest,
  between: () => void,
): RangeResponse {
  const cursor = openRange(fixture, request);
  let steps = 1;
  while (!cursor.step()) {
    steps++;
    between();
  }
  expect(steps).toBeGreaterThan(2);
  return RangeResponse.decode(cursor.finish(HEADER).toBytes());
}

describe("openRange()", () => {
  const key = fc.constantFrom("a", "b", "c", "d", "e", "f");
  const change = fc.oneof(
    fc.record({ key, value: fc.string({ maxLength: 3 }), lease: fc.constantFrom(0n, 7n, -8n) }),
    fc.record({ key, end: fc.constantFrom("", "\0", "d") }),
  );
  const bound = fc.oneof(
    { arbitrary: fc.constant(0), weight: 5 },
    { arbitrary: fc.nat(25), weight: 1 },
  );
  const asked = fc.record({
    key,
    rangeEnd: fc.constantFrom("", "\0", "a", "c", "z"),
    revision: fc.oneof(fc.constant(0), fc.nat(30)),
    limit: fc.nat(4),
    keysOnly: fc.boolean(),
    countOnly: fc.constantFrom(false, false, true),
    sortOrder: fc.constantFrom(...Object.values(SortOrder)),
    sortTarget: fc.constantFrom(...Object.values(SortTarget)),
    minModRevision: bound,
    maxModRevision: bound,
    minCreateRevision: bound,
    maxCreateRevision: bound,
  });

  it("returns the same result as range() for any request", async () => {
    await fc.assert(
      fc.property(
        fc.array(change, { maxLength: 25, size: "max" }),
        asked,
        (changes, { rangeEnd, ...more }) => {
          const fixture = new StateFixture();
          for (const id of [7n, -8n]) fixture.grant(id, 60);
          for (const one of changes) {
            if ("value" in one) fixture.put(one.key, one.value, { lease: one.lease });
            else fixture.delete(one.key, one.end);
            if (one.key < "c") fixture.backend.commit();
          }
          const revision = Math.min(more.revision, fixture.store.revision);
          const request = rangeRequest(more.key, {
            ...more,
            key: text(more.key),
            revision,
            rangeEnd: text(rangeEnd),
          });
          const expected = { ...range(fixture.store, request), header: HEADER };
          expect(decodeAnswer(fixture, request)).toEqual(expected);
        },
      ),
      { numRuns: 1_000, seed: 1 },
    );
  });

  it("loads no values for keys-only reads or counts at the current revision, even if filtered or sorted", () => {
    const fixture = createFilledFixture(600, 100);
    const reads = vi.spyOn(fixture.store.log, "bytesAt");
    for (const sortTarget of [
      SortTarget.KEY,
      SortTarget.VERSION,
      SortTarget.CREATE,
      SortTarget.MOD,
    ]) {
      const more = { ...ALL, sortTarget, sortOrder: SortOrder.DESCEND, minCreateRevision: 102 };
      const { kvs } = decodeAnswer(fixture, rangeRequest("key", { ...more, keysOnly: true }));
      expect(kvs).toHaveLength(500);
      expect(decodeAnswer(fixture, rangeRequest("key", { ...more, countOnly: true })).count).toBe(
        600,
      );
    }
    expect(reads).not.toHaveBeenCalled();
    decodeAnswer(
      fixture,
      rangeRequest("key", {
        ...ALL,
        sortTarget: SortTarget.MOD,
        sortOrder: SortOrder.DESCEND,
        limit: 3,
      }),
    );
    expect(reads).toHaveBeenCalledTimes(3);
  });

  it("returns keys that are longer than a chunk", () => {
    const fixture = new StateFixture();
    const sizes = [70, 120, 2_000, 20_000, 100_000];
    for (const size of sizes) fixture.put("k".repeat(size), "value");
    const { kvs } = decodeAnswer(fixture, rangeRequest("k", { ...ALL, keysOnly: true }));
    expect(kvs.map((kv) => kv.key.length)).toEqual(sizes);
  });

  it("keeps the lease ID of a key whose value is omitted", () => {
    const fixture = new StateFixture();
    fixture.grant(9n, 60);
    fixture.put("a", "value", { lease: 9n });
    const [kv] = decodeAnswer(fixture, rangeRequest("a", { keysOnly: true })).kvs;
    expect(kv).toMatchObject({ lease: 9n, value: new Uint8Array(0), version: 1 });
  });

  it("returns values of any size", () => {
    const fixture = new StateFixture();
    const sizes = [0, 1, 1_000, 16_384, 100_000, 3, 70_000];
    for (const size of sizes)
      fixture.put(`size ${String(size).padStart(6, "0")}`, "x".repeat(size));
    const kvs = decodeAnswer(fixture, rangeRequest("size", ALL)).kvs;
    expect(kvs.map(({ value }) => value.length)).toEqual(sizes.toSorted((a, b) => a - b));
  });

  it("reuses memory only after its response is sent", () => {
    const pool = new ChunkPool(new VirtualClock());
    const fixture = createFilledFixture(500, 1_000);
    const answer = (): EncodedMessage => answerOf(fixture, rangeRequest("key", ALL), pool);
    const first = answer();
    const bytes = first.toBytes();
    const second = answer();
    expect(equalBytes(first.toBytes(), bytes)).toBe(true);
    expect(pool.freeBytes).toBe(0);
    first.onSent?.();
    const free = pool.freeBytes;
    expect(free).toBeGreaterThan(400_000);
    first.onSent?.();
    expect(pool.freeBytes).toBe(free);
    expect(equalBytes(answer().toBytes(), bytes)).toBe(true);
    expect(pool.freeBytes).toBe(0);
    expect(equalBytes(second.toBytes(), bytes)).toBe(true);
  });

  it("refuses revisions as range() does", () => {
    const fixture = createFilledFixture(5, 1);
    fixture.compact(4);
    const at = (revision: number): unknown =>
      decodeAnswer(fixture, rangeRequest("a", { ...ALL, revision }));
    expect(() => at(3)).toThrow("mvcc: required revision has been compacted");
    expect(() => at(9)).toThrow("mvcc: required revision is a future revision");
    expect(at(4)).toMatchObject({ count: 3 });
  });
});

describe("RangeCursor", () => {
  it.each<Partial<RangeRequest>>([
    {},
    { keysOnly: true },
    { sortOrder: SortOrder.DESCEND },
    { sortTarget: SortTarget.CREATE, sortOrder: SortOrder.ASCEND, limit: 700, keysOnly: true },
    { sortTarget: SortTarget.VALUE, sortOrder: SortOrder.DESCEND, minModRevision: 500 },
  ])("reads one revision despite writes and deletes between its steps: %j", (more) => {
    const fixture = createFilledFixture(2_000, 10);
    const request = rangeRequest("key", { ...ALL, ...more });
    const before = range(fixture.store, request);
    let i = 0;
    const response = runCursor(fixture, request, () => {
      fixture.delete(`key ${i}`, `key ${i}9`);
      fixture.put(`key ${1_999 - i}`, "changed");
      fixture.put(`key ${i}+`, "new");
      i += 100;
    });
    expect(response).toEqual({ ...before, header: HEADER });
  });

  it("keeps its revision from being cleaned up until the read finishes", () => {
    const fixture = createFilledFixture(2_000, 10);
    for (let i = 0; i < 2_000; i++) fixture.put(`key ${i}`, "later");
    const revision = 2_001;
    const request = rangeRequest("key", { ...ALL, revision });
    const before = range(fixture.store, request);
    let isHeld = false;
    const response = runCursor(fixture, request, () => {
      if (fixture.store.compactRevision === 0) fixture.compact(3_500);
      isHeld ||= fixture.store.isCleanUpHeld;
      expect(fixture.store.compactStep(10_000)).toBe(false);
    });
    expect(isHeld).toBe(true);
    expect(response.kvs).toEqual(before.kvs);
    expect(fixture.store.isCleanUpHeld).toBe(false);
    fixture.cleanUp(1_000);
    expect(fixture.store.isCompacting).toBe(false);
  });

  it("continues after a snapshot is installed, unless its revision is compacted", () => {
    const fixture = createFilledFixture(2_000, 10);
    const before = range(fixture.store, rangeRequest("key", ALL));
    const twin = createFilledFixture(2_000, 10);
    const response = runCursor(fixture, rangeRequest("key", ALL), () =>
      installSnapshot(fixture, twin),
    );
    expect(response.kvs).toEqual(before.kvs);
    const ahead = createFilledFixture(2_000, 10);
    ahead.put("key", "ahead");
    ahead.compact(2_002);
    expect(() =>
      runCursor(fixture, rangeRequest("key", ALL), () => installSnapshot(fixture, ahead)),
    ).toThrow("mvcc: required revision has been compacted");
    expect(fixture.store.isCleanUpHeld).toBe(false);
  });

  it("close() releases the pinned revision", () => {
    const fixture = createFilledFixture(2_000, 10);
    const cursor = openRange(fixture, rangeRequest("key", ALL));
    expect(cursor.step()).toBe(false);
    fixture.put("key", "later");
    fixture.compact(fixture.store.revision);
    expect(fixture.store.isCleanUpHeld).toBe(true);
    cursor.close();
    expect(fixture.store.isCleanUpHeld).toBe(false);
  });

  it("reads only the requested page of many keys, but counts all of them", () => {
    const fixture = createFilledFixture(3_000, 10);
    const cursor = openRange(fixture, rangeRequest("key", { ...ALL, limit: 10 }));
    expect(cursor.step()).toBe(true);
    const response = RangeResponse.decode(cursor.finish(HEADER).toBytes());
    expect(response).toMatchObject({ count: 3_000, more: true });
    expect(response.kvs.map((kv) => decodeUtf8(kv.key)).slice(0, 3)).toEqual([
      "key 0",
      "key 1",
      "key 10",
    ]);
  });
});

/** Replaces the content of `fixture` by that of `source`. */
function installSnapshot(fixture: StateFixture, source: StateFixture): void {
  const loader = new StoreLoader(source.backend, new Lessor(), source.store.limits);
  loader.load(source.pairsWithMark());
  const data = assertDefined(runAll(loader.openIndex()), "it has an index");
  fixture.store.phase.beginReplacement();
  fixture.store.restoreState(loader.mark, { data, isVerified: true });
  fixture.store.phase.endReplacement();
}
