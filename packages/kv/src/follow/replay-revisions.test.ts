import { encodeUtf8 } from "@sagong/base";
import { describe, expect, it } from "vitest";
import type { WatchBatch } from "../client/etcd-client.js";
import { StoreError } from "../errors/store-error.js";
import { FollowState } from "../gen/follow.js";
import { Event, KeyValue } from "../gen/kv.js";
import { ResponseHeader } from "../gen/rpc.js";
import { StateFixture } from "../testing/state-fixture.js";
import type { Copy } from "./copy.js";
import { replayRevisions } from "./replay-revisions.js";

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

  it("gives the copy up if a revision is too large for the log", async () => {
    const { replayed } = replay([batchOf(2, "a")], new StoreError("requestTooLarge"));
    await expect(replayed).rejects.toMatchObject({
      name: "LostSourceError",
      message: expect.stringContaining("revision 2 has more than"),
    });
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

function replay(batches: readonly WatchBatch[], refusal?: Error) {
  const fixture = new StateFixture();
  const { store, lessor } = fixture;
  const { declarations } = fixture.applier;
  declarations.follow = FollowState.create({ clusterId: COPIED });
  const propose: Copy["propose"] = async (step) => {
    if (refusal) throw refusal;
    fixture.apply({ kind: "follow", value: { step } });
    return "applied";
  };
  const copy = {
    store,
    lessor,
    declarations,
    propose,
    quota: { admit: () => {} },
    source: { watchFrom: () => batches, leaseTtls: async () => new Map() },
    sourceRevision: async () => store.revision,
  };
  // The replay uses only these parts.
  return { store, replayed: replayRevisions(copy as unknown as Copy, new AbortController()) };
}
