import { decodeUtf8, encodeUtf8, VirtualClock } from "@sagong/base";
import * as fc from "fast-check";
import { describe, expect, it, onTestFinished, vi } from "vitest";
import { EventType } from "../gen/kv.ts";
import type { Event } from "../gen/kv.ts";
import { DeleteRangeRequest, PutRequest, TxnRequest, WatchResponse } from "../gen/rpc.ts";
import { contains } from "../mvcc/key-range.ts";
import { StateFixture } from "../testing/state-fixture.ts";
import type { EventBlock } from "./event-block.ts";
import { Watcher, type WatcherOptions, type WatchSink } from "./watcher.ts";

const show = ({ type, kv }: Event): string =>
  `${type === EventType.DELETE ? "-" : "+"}${decodeUtf8(kv?.key ?? new Uint8Array(0))}@${kv?.modRevision}`;

const eventsOf = ({ bytes }: EventBlock): readonly Event[] => WatchResponse.decode(bytes).events;

/** A sink for one watcher. */
class RecordingSink implements WatchSink {
  readonly events: string[] = [];
  readonly previous: (string | undefined)[] = [];
  /** Number of blocks that the sink still accepts. */
  room = Number.POSITIVE_INFINITY;
  compacted: number | undefined;
  flushes = 0;

  get isFull(): boolean {
    return this.room <= 0;
  }

  offer(_watcher: Watcher, block: EventBlock): boolean {
    if (this.isFull) return false;
    this.room--;
    const events = eventsOf(block);
    this.events.push(...events.map(show));
    for (const { prevKv } of events) this.previous.push(prevKv && decodeUtf8(prevKv.value));
    return true;
  }

  flush(): void {
    this.flushes++;
  }

  onCompacted(_watcher: Watcher, revision: number): void {
    this.compacted = revision;
  }
}

const EVERYTHING = {
  range: { start: "", end: undefined },
  startRevision: 0,
  prevKv: false,
  noPut: false,
  noDelete: false,
};

function watch(fixture: StateFixture, more: Partial<WatcherOptions> = {}): RecordingSink {
  const sink = new RecordingSink();
  fixture.watchable.create(new Watcher({ ...EVERYTHING, sink, ...more }));
  return sink;
}

function catchUp({ watchable }: StateFixture): void {
  while (watchable.hasUnsynced && watchable.syncWatchers());
}

describe("WatchableStore", () => {
  it.each([
    { kind: "follows the changes", startRevision: 0, range: EVERYTHING.range },
    { kind: "lags on a range", startRevision: 1, range: EVERYTHING.range },
    { kind: "lags on one key", startRevision: 1, range: { start: "k", end: "k\0" } },
  ])("repeats the error of a failed read for a watcher that $kind", ({ startRevision, range }) => {
    const fixture = new StateFixture();
    fixture.isBatching = true;
    fixture.put("k", "1");
    vi.spyOn(fixture.store, "previousKvBytes").mockImplementation(() => {
      throw new Error("EIO");
    });
    watch(fixture, { range, startRevision, prevKv: true });
    fixture.put("k", "2");
    expect(() => catchUp(fixture)).toThrow("EIO");
    expect(() => catchUp(fixture)).toThrow("EIO");
  });

  it.each([
    { start: "hot", end: "hot\0" },
    { start: "h", end: "i" },
  ])("catches up on %j in small slices, and reads no other keys", (range) => {
    const fixture = new StateFixture();
    for (let i = 0; i < 2_000; i++) fixture.put("other", "");
    for (let i = 0; i < 100; i++) fixture.put("hot", "v".repeat(20_000));
    const walks = vi.spyOn(fixture.store.log, "forEachBetween");
    const seen = watch(fixture, { range, startRevision: 1 });
    const offers = vi.spyOn(seen, "offer");
    catchUp(fixture);
    expect(seen.events).toHaveLength(100);
    expect(Math.max(...offers.mock.calls.map(([, { bytes }]) => bytes.length))).toBeLessThan(
      200_000,
    );
    expect(walks).not.toHaveBeenCalled();
  });

  it.each([
    { start: "", end: undefined },
    { start: "k1", end: "k2" },
  ])("counts the previous values towards the size of a response for %j", (range) => {
    const fixture = new StateFixture();
    for (let i = 100; i < 130; i++) fixture.put(`k${i}`, "v".repeat(50_000));
    const startRevision = fixture.store.revision + 1;
    const live = watch(fixture, { range, prevKv: true });
    const offers = vi.spyOn(RecordingSink.prototype, "offer");
    onTestFinished(() => offers.mockRestore());
    fixture.isBatching = true;
    for (let i = 100; i < 130; i++) fixture.delete(`k${i}`);
    fixture.watchable.flush();
    for (let i = 0; i < 2; i++) fixture.watchable.expireRecent();
    const late = watch(fixture, { range, prevKv: true, startRevision });
    catchUp(fixture);
    expect([live.events.length, late.events]).toEqual([30, live.events]);
    expect(offers.mock.calls.map(([, { changes }]) => changes.length)).toEqual(Array(20).fill(3));
  });

  it("serves other watchers while one needs the previous values of a large deletion", () => {
    const clock = { nowMs: 0, monotonicMs: () => clock.nowMs++ };
    const fixture = new StateFixture({ clock });
    for (let i = 0; i < 60; i++) fixture.put(`k${i}`, "old");
    const slow = watch(fixture, { prevKv: true });
    const other = watch(fixture);
    fixture.delete("k", "l");
    fixture.put("next", "");
    while (other.events.length < 61) fixture.watchable.syncWatchers();
    expect(slow.events).toEqual([]);
    catchUp(fixture);
    expect([slow.events, slow.previous]).toEqual([
      other.events,
      [...Array(60).fill("old"), undefined],
    ]);
  });

  it("handles key ranges that are crafted to unbalance a tree with a known seed", () => {
    const fixture = new StateFixture({ clock: new VirtualClock(), seed: 12_345 });
    // The priorities come from seed 0. With that seed, the ranges form a chain deep enough to
    // overflow the stack.
    let priority = 0x9e3779b9;
    const sinks = Array.from({ length: 20_000 }, () => {
      priority ^= priority << 13;
      priority ^= priority >>> 17;
      priority ^= priority << 5;
      return watch(fixture, {
        range: { start: String(priority >>> 0).padStart(10, "0"), end: "z" },
      });
    });
    fixture.put("a", "1");
    expect(sinks.filter(({ events }) => events.length === 1)).toHaveLength(sinks.length);
  });

  it("delivers history from the start revision, then new events", () => {
    const fixture = new StateFixture();
    for (const key of ["a", "b"]) fixture.put(key, "1");
    const seen = watch(fixture, { startRevision: 3 });
    catchUp(fixture);
    fixture.delete("a", "c");
    expect(seen.events).toEqual(["+b@3", "-a@4", "-b@4"]);
  });

  it("a watcher with a future start revision waits for it, and sees no earlier events", () => {
    const fixture = new StateFixture();
    const seen = watch(fixture, { startRevision: 4 });
    for (const key of ["a", "b", "c"]) fixture.put(key, "1");
    expect(seen.events).toEqual(["+c@4"]);
  });

  it("applies filters and key ranges", () => {
    const fixture = new StateFixture();
    const only = watch(fixture, { range: { start: "a", end: "a\0" } });
    const deletes = watch(fixture, { noPut: true });
    for (const key of ["a", "ab", "b"]) fixture.put(key, "1");
    fixture.delete("b");
    expect(only.events).toEqual(["+a@2"]);
    expect(deletes.events).toEqual(["-b@5"]);
  });

  it("a watcher with a full sink later gets every event once and in order", () => {
    const fixture = new StateFixture();
    const seen = watch(fixture);
    seen.room = 1;
    for (let i = 0; i < 5; i++) fixture.put("a", String(i));
    expect(seen.events).toEqual(["+a@2"]);
    catchUp(fixture);
    expect(seen.events).toEqual(["+a@2"]);
    seen.room = Number.POSITIVE_INFINITY;
    catchUp(fixture);
    fixture.put("a", "last");
    expect(seen.events).toEqual(["+a@2", "+a@3", "+a@4", "+a@5", "+a@6", "+a@7"]);
  });

  it("reports a compaction only if the needed revisions are compacted", () => {
    const fixture = new StateFixture();
    for (let i = 0; i < 5; i++) fixture.put("a", String(i));
    fixture.compact(4);
    fixture.cleanUp();
    const [below, at] = [
      watch(fixture, { startRevision: 3 }),
      watch(fixture, { startRevision: 4 }),
    ];
    catchUp(fixture);
    expect(below.compacted).toBe(4);
    expect(below.events).toEqual([]);
    expect(at.events).toEqual(["+a@4", "+a@5", "+a@6"]);
  });

  it("prevKv is the previous key-value pair, and is absent for a new key or after compaction", () => {
    const fixture = new StateFixture();
    const { previous } = watch(fixture, { prevKv: true });
    fixture.put("a", "1");
    fixture.put("a", "2");
    fixture.delete("a");
    expect(previous).toEqual([undefined, "1", "2"]);
  });

  it("a key that one transaction deletes and puts again has no prevKv, as in etcd", () => {
    const fixture = new StateFixture();
    fixture.put("a", "1");
    const { events, previous } = watch(fixture, { prevKv: true });
    const key = encodeUtf8("a");
    // A transaction may delete and put the same key only if one of the operations is nested.
    const deletion = DeleteRangeRequest.create({ key });
    const inner = TxnRequest.create({
      success: [{ request: { kind: "requestDeleteRange", value: deletion } }],
    });
    const put = PutRequest.create({ key, value: encodeUtf8("2") });
    fixture.txn(
      TxnRequest.create({
        success: [
          { request: { kind: "requestTxn", value: inner } },
          { request: { kind: "requestPut", value: put } },
        ],
      }),
    );
    expect(events).toEqual(["-a@3", "+a@3"]);
    expect(previous).toEqual(["1", undefined]);
  });

  it("delivers a batch's events when the batch ends, and identical watchers share one block", () => {
    const fixture = new StateFixture();
    const blocks: EventBlock[] = [];
    class Noting extends RecordingSink {
      override offer(watcher: Watcher, block: EventBlock): boolean {
        blocks.push(block);
        return super.offer(watcher, block);
      }
    }
    const sink = new Noting();
    for (let i = 0; i < 3; i++) watch(fixture, { sink });
    fixture.isBatching = true;
    for (const key of ["a", "b", "a"]) fixture.put(key, "1");
    expect(blocks).toEqual([]);
    fixture.watchable.flush();
    expect(blocks).toHaveLength(3);
    expect(new Set(blocks).size).toBe(1);
    expect(sink.flushes).toBe(1);
    expect(sink.events.slice(0, 3)).toEqual(["+a@2", "+b@3", "+a@4"]);
  });

  it("continues in a later event loop turn if delivering events takes too long", () => {
    const clock = new VirtualClock();
    const monotonicMs = (): number => {
      clock.advance(10);
      return clock.monotonicMs();
    };
    const fixture = new StateFixture({ clock: { monotonicMs } });
    const seens = Array.from({ length: 200 }, () => watch(fixture));
    const countDelivered = (): number => seens.filter(({ events }) => events.length === 2).length;
    for (const key of ["a", "b"]) fixture.put(key, "1");
    let calls: string[] = [];
    fixture.watchable.whenSynced(() => calls.push("current"));
    expect(countDelivered()).toBeLessThan(200);
    expect(calls).toEqual([]);
    catchUp(fixture);
    expect(countDelivered()).toBe(200);
    expect(calls).toEqual(["current"]);
    calls = [];
    fixture.watchable.whenSynced(() => calls.push("at once"));
    expect(calls).toEqual(["at once"]);
  });

  it("sinks can cancel any watcher while events are being delivered", () => {
    const clock = new VirtualClock();
    let turns = 0;
    const monotonicMs = (): number => {
      clock.advance(++turns % 8); // Some turns end early.
      return clock.monotonicMs();
    };
    const fixture = new StateFixture({ clock: { monotonicMs } });
    const all: { readonly watcher: Watcher; readonly sink: RecordingSink }[] = [];
    class Ending extends RecordingSink {
      override flush(): void {
        super.flush();
        const gone = all[(all.length * 7 + this.events.length * 31 + ended * 13) % all.length];
        if (ended++ % 3 === 0 && gone) fixture.watchable.cancel(gone.watcher);
      }
    }
    let ended = 0;
    for (let i = 0; i < 5_000; i++) {
      const sink = new Ending();
      const range = i % 2 === 0 ? { start: "a", end: "a\0" } : { start: "a", end: `b${i % 7}` };
      const watcher = new Watcher({ ...EVERYTHING, range, sink });
      all.push({ watcher, sink });
      fixture.watchable.create(watcher);
    }
    for (let i = 0; i < 3; i++) fixture.put("a", "1");
    while (fixture.watchable.hasUnsynced) fixture.watchable.syncWatchers();
    const whole = ["+a@2", "+a@3", "+a@4"];
    expect(all.filter(({ watcher }) => watcher.isCancelled).length).toBeGreaterThan(100);
    const wrong = all.filter(({ watcher, sink }) => {
      const wanted = watcher.isCancelled ? whole.slice(0, sink.events.length) : whole;
      return sink.events.join() !== wanted.join();
    });
    expect(wrong).toEqual([]);
  });

  it("matches a scan of all changes for any mix of writes, slow sinks and snapshots", async () => {
    const key = fc.constantFrom("a", "aa", "ab", "b", "c");
    const range = fc.oneof(
      key.map((start) => ({ start, end: `${start}\0` })),
      fc.record({ start: key, end: fc.option(key, { nil: undefined }) }),
    );
    const watcher = fc.record({
      kind: fc.constant("watch" as const),
      range: range.filter(({ start, end }) => end === undefined || start < end),
      back: fc.integer({ min: -3, max: 30 }),
      noPut: fc.boolean(),
      noDelete: fc.boolean(),
      prevKv: fc.boolean(),
    });
    const put = fc.record({ kind: fc.constant("put" as const), key });
    const remove = fc.record({ kind: fc.constant("delete" as const), key, end: key });
    const sink = fc.record({
      kind: fc.constant("room" as const),
      which: fc.nat(20),
      room: fc.nat(3),
    });
    const cancel = fc.record({ kind: fc.constant("cancel" as const), which: fc.nat(20) });
    const other = fc.constantFrom("batch", "flush", "step", "image").map((kind) => ({
      kind,
    }));
    const limits = fc.record({
      recentBytes: fc.constantFrom(0, 700, 3_000, 1_000_000),
      sliceBytes: fc.constantFrom(1, 500, 100_000),
      sliceRevisions: fc.constantFrom(1, 3, 1_000),
      turnMs: fc.constantFrom(0, 1, 1_000_000),
      aloneKeys: fc.constantFrom(0, 2, 100),
    });
    const action = fc.oneof(
      { weight: 6, arbitrary: put },
      { weight: 2, arbitrary: remove },
      { weight: 2, arbitrary: watcher },
      { weight: 2, arbitrary: sink },
      { weight: 1, arbitrary: cancel },
      { weight: 3, arbitrary: other },
    );
    await fc.assert(
      fc.property(fc.array(action, { maxLength: 120, size: "max" }), limits, (actions, some) => {
        const clock = new VirtualClock();
        const monotonicMs = (): number => {
          clock.advance(1);
          return clock.monotonicMs();
        };
        const fixture = new StateFixture({ clock: { monotonicMs }, limits: some });
        const { store, watchable } = fixture;
        const all: {
          readonly sink: RecordingSink;
          readonly options: WatcherOptions;
          readonly watcher: Watcher;
        }[] = [];
        for (const one of actions) {
          if (one.kind === "put") fixture.put(one.key, "x");
          else if (one.kind === "delete") fixture.delete(one.key, one.end);
          else if (one.kind === "batch") fixture.isBatching = true;
          else if (one.kind === "step") watchable.syncWatchers();
          else if (one.kind === "room") {
            const seen = all[one.which % Math.max(1, all.length)]?.sink;
            if (seen) seen.room = one.room;
          } else if (one.kind === "watch") {
            const seen = new RecordingSink();
            const startRevision = Math.max(1, store.revision + 1 - one.back);
            const options = { ...one, startRevision, sink: seen };
            const made = new Watcher(options);
            all.push({ sink: seen, options, watcher: made });
            watchable.create(made);
          } else if (one.kind === "flush") {
            fixture.isBatching = false;
            watchable.flush();
          } else if (one.kind === "image") {
            watchable.resyncAll();
          } else if (one.kind === "cancel") {
            const gone = all[one.which % Math.max(1, all.length)]?.watcher;
            if (gone) watchable.cancel(gone);
          }
        }
        for (const { sink: seen } of all) seen.room = Number.POSITIVE_INFINITY;
        watchable.flush();
        while (watchable.hasUnsynced) watchable.syncWatchers();
        const changes = store.changesBetween(EVERYTHING.range, { from: 1, to: store.revision });
        for (const { sink: seen, options, watcher: made } of all) {
          const wanted = changes.filter(
            (change) =>
              change.revision >= options.startRevision &&
              contains(options.range, change.key) &&
              !(change.type === EventType.PUT ? options.noPut : options.noDelete),
          );
          // A cancelled watch has only the events before its cancellation.
          if (made.isCancelled) wanted.splice(seen.events.length);
          expect(seen.events).toEqual(wanted.map(({ event }) => show(event)));
          const before = options.prevKv
            ? wanted.map((change) => (store.previousKvBytes(change) ? "x" : undefined))
            : wanted.map(() => undefined);
          expect(seen.previous).toEqual(before);
        }
      }),
      { numRuns: 150 },
    );
  });
});
