import { encodeUtf8 } from "@sagong/base";
import { describe, expect, it } from "vitest";
import { CompactedError, type WatchBatch } from "../client/etcd-client.ts";
import { StoreError } from "../errors/store-error.ts";
import { FollowState } from "../gen/follow.ts";
import { Event, EventType, KeyValue } from "../gen/kv.ts";
import { ResponseHeader } from "../gen/rpc.ts";
import { StateFixture } from "../testing/state-fixture.ts";
import type { Copy } from "./copy.ts";
import { replayRevisions } from "./replay-revisions.ts";

const COPIED = 0xan;

describe("replayRevisions()", () => {
  it("continues after a new connection has repeated the last revision", async () => {
    const { store, replayed } = replay([batchOf(2, "a"), batchOf(2, "a", "b")]);
    await replayed;
    expect(store.revision).toBe(3);
  });

  it("copies nothing from another etcd that has taken the source's address", async () => {
    const header = ResponseHeader.create({ clusterId: 0xbn });
    const { store, replayed } = replay([batchOf(2, "a"), { ...batchOf(3, "b"), header }]);
    await expect(replayed).rejects.toThrow("cluster id is b, expected a");
    expect(store.revision).toBe(2);
  });

  it("copies nothing from an etcd with the same cluster id and another history", async () => {
    const { store, replayed } = replay([batchOf(2, "a"), batchOf(2, "x", "y")]);
    await expect(replayed).rejects.toThrow("revision 2 is not the one that the store has copied");
    expect(store.revision).toBe(2);
  });

  it.each([
    { kept: 0, proposedEvents: 0 },
    { kept: 500, proposedEvents: 1_000 },
  ])("proposes a large deletion as a range only if it spares no key inside: %j", async (row) => {
    const keys = Array.from({ length: 1_001 }, (_, i) => `k${1_000 + i}`);
    const creation = batchOf(2, ...keys);
    const modRevision = creation.revision + 1;
    const deletions = keys
      .toSpliced(row.kept, 1)
      .map((key) => KeyValue.create({ key: encodeUtf8(key), modRevision }))
      .map((kv) => Event.create({ type: EventType.DELETE, kv }));
    const events = [...creation.events, ...deletions];
    const { store, replayed, eventCounts } = replay([
      { ...creation, revision: modRevision, events },
    ]);
    await replayed;
    expect(eventCounts.at(-1)).toBe(row.proposedEvents);
    expect(store.revision).toBe(modRevision);
    expect(keys.filter((key) => store.get(key))).toEqual([keys[row.kept]]);
  });

  it("gives the copy up if a revision is too large for the log", async () => {
    const { replayed } = replay([batchOf(2, "a")], { refusal: new StoreError("requestTooLarge") });
    await expect(replayed).rejects.toMatchObject({
      name: "LostSourceError",
      message: expect.stringContaining("revision 2 has more than"),
    });
  });
});

describe("replayRevisions() after a compaction at the next revision", () => {
  const put = batchOf(3, "b").events;
  const kv = KeyValue.create({ key: encodeUtf8("a"), modRevision: 3 });
  const deletion = [Event.create({ type: EventType.DELETE, kv })];

  function replayCompacted(row: { events: readonly Event[]; count: number; version: string }) {
    const source = {
      countKeys: async () => row.count,
      version: async () => row.version,
      *watchFrom(revision: number) {
        if (revision === 1) yield batchOf(2, "a");
        if (revision < 3) throw new CompactedError(3);
        if (row.events.length > 0) yield { ...batchOf(3, "b"), events: row.events };
      },
    };
    return replay([], { source });
  }

  it.each([
    { events: put, count: 2, version: "3.4.23" },
    { events: deletion, count: 0, version: "3.4.34" },
    { events: deletion, count: 0, version: "3.6.0" },
  ])("continues if etcd $version has all events of it", async (row) => {
    const { store, replayed } = replayCompacted(row);
    await replayed;
    expect(store.revision).toBe(3);
  });

  it.each([
    { events: put, count: 1, version: "3.4.23" },
    { events: [], count: 0, version: "3.5.15" },
  ])("copies nothing if etcd $version has dropped its deletions", async (row) => {
    const { store, replayed } = replayCompacted(row);
    await expect(replayed).rejects.toThrow("compacted its history up to revision 3");
    expect(store.revision).toBe(2);
  });
});

/** Each key is created in a revision of its own. */
function batchOf(first: number, ...keys: readonly string[]): WatchBatch {
  const events = keys.map((key, i) => {
    const revisions = { createRevision: first + i, modRevision: first + i, version: 1 };
    return Event.create({ kv: KeyValue.create({ key: encodeUtf8(key), ...revisions }) });
  });
  const header = ResponseHeader.create({ clusterId: COPIED });
  return { revision: first + keys.length - 1, events, header };
}

function replay(
  batches: readonly WatchBatch[],
  { refusal, source }: { readonly refusal?: Error; readonly source?: object } = {},
) {
  const fixture = new StateFixture();
  const { store, lessor } = fixture;
  const { declarations } = fixture.applier;
  declarations.follow = FollowState.create({ clusterId: COPIED });
  const eventCounts: number[] = [];
  const propose: Copy["propose"] = async (step) => {
    if (refusal) throw refusal;
    if (step.kind === "revision") eventCounts.push(step.value.events.length);
    fixture.apply({ kind: "follow", value: { step } });
    return "applied";
  };
  const copy = {
    store,
    lessor,
    declarations,
    propose,
    quota: { admit: () => {} },
    source: { watchFrom: () => batches, leaseTtls: async () => new Map(), ...source },
    waitForRevision: async (revision: number) => expect(store.revision).toBe(revision),
    sourceRevision: async () => store.revision,
  };
  // The replay uses only these parts.
  return {
    store,
    eventCounts,
    replayed: replayRevisions(copy as unknown as Copy, new AbortController()),
  };
}
