/**
 * A busy leader delays appends to one of two idle followers, and stops delaying when a client uses
 * that follower. The leader counts as busy by its rate of writes, so these tests need virtual time.
 */
import { decodeUtf8, encodeUtf8 } from "@sagong/base";
import { KvService, PutRequest, RangeRequest } from "@sagong/kv/testing";
import { describe, expect, it } from "vitest";
import { startElectedCluster } from "./support/elected-cluster.ts";

/** Fewer entries than this are ever in flight to a follower. */
const LATE_ENTRIES = 4;
const { put, range } = KvService.methods;
const key = encodeUtf8("counter");

/** Writes sequentially through the leader until a follower lags behind. */
async function startWithLaggingFollower() {
  const started = await startElectedCluster({ hasDefaultDelays: true });
  const { cluster, leader, done } = started;
  for (let last = 1; last <= 1_000; last++) {
    const request = PutRequest.create({ key, value: encodeUtf8(`${last}`) });
    await done(leader.channel("writer").unary(put, request));
    const late = (leader.raftStatus()?.commitIndex ?? 0) - LATE_ENTRIES;
    const lagging = cluster.members.find((one) => (one.raftStatus()?.lastIndex ?? 0) <= late);
    if (!lagging) continue;
    const read = async (serializable: boolean) => {
      const asked = RangeRequest.create({ key, serializable });
      const { kvs } = await done(lagging.channel("reader").unary(range, asked));
      return kvs.map(({ value }) => Number(decodeUtf8(value)));
    };
    return { ...started, lagging, last, read };
  }
  throw new Error("no follower lags behind after 1,000 writes");
}

describe("a cluster in which only the leader has clients", () => {
  it("acknowledges writes without waiting for one follower, and replicates to that follower soon after", async () => {
    const { world, leader, lagging, last, read } = await startWithLaggingFollower();
    expect(lagging).not.toBe(leader);
    await world.runUntil(world.nowMs + 100);
    expect(lagging.appliedDigest()).toEqual(leader.appliedDigest());
    expect(await read(true)).toEqual([last]);
  });

  it("updates the lagging follower at once for a read, so the read sees all acknowledged writes", async () => {
    const { last, read } = await startWithLaggingFollower();
    expect(await read(false)).toEqual([last]);
  });
});
