import { encodeUtf8 } from "@sagong/base";
import {
  MaintenanceService,
  WatchCreateRequest,
  WatchRequest,
  WatchService,
} from "@sagong/kv/testing";
import type { Channel } from "@sagong/rpc";
import { describe, expect, it } from "vitest";
import { replaceMember } from "../src/faults/replace-member.ts";
import { callStore } from "../src/history/call-store.ts";
import { type ElectedCluster, startElectedCluster } from "./support/elected-cluster.ts";

const { hash, hashKv, snapshot, status } = MaintenanceService.methods;
const READ = { kind: "range", key: "a", serializable: true } as const;

/** Requests that a member answers from its own state. Each returns the revision of its answer. */
const READS: Record<string, (channel: Channel) => Promise<number | undefined>> = {
  "a serializable range": async (channel) => (await callStore(channel, READ)).revision,
  "a serializable transaction": async (channel) =>
    (await callStore(channel, { kind: "txn", compares: [], success: [READ], failure: [] }))
      .revision,
  Hash: async (channel) => (await channel.unary(hash, {})).header?.revision,
  HashKV: async (channel) => (await channel.unary(hashKv, { revision: 0 })).header?.revision,
  "a watch": async (channel) => {
    const call = channel.duplex(WatchService.methods.watch);
    const value = WatchCreateRequest.create({ key: encodeUtf8("a") });
    await call.send(WatchRequest.create({ requestUnion: { kind: "createRequest", value } }));
    for await (const { header } of call.responses) return header?.revision;
    return undefined;
  },
  "a snapshot": async (channel) => {
    for await (const { header } of channel.serverStream(snapshot, {})) return header?.revision;
    return undefined;
  },
};

/** Writes revision 2 on the follower, kills all members after `afterMs`, and starts the follower alone. */
async function restartFollowerAlone(afterMs: number): Promise<ElectedCluster> {
  const elected = await startElectedCluster();
  const { cluster, world, follower, done } = elected;
  await done(callStore(follower.channel("client"), { kind: "put", key: "a", value: "1" }));
  await world.runUntil(world.nowMs + afterMs);
  for (const member of cluster.members) member.kill("process");
  await done(follower.start());
  return elected;
}

describe.each(Object.entries(READS))("%s on a member that is started alone", (_, read) => {
  it("is rejected while the database lags behind the log, and succeeds once there is a quorum", async () => {
    const { leader, follower, done } = await restartFollowerAlone(0);
    const { header } = await done(follower.channel("operator").unary(status, {}));
    expect(header?.revision).toBe(1);
    await expect(done(read(follower.channel("client")))).rejects.toThrow("etcdserver: no leader");
    const waiting = read(follower.channel("client"));
    await done(leader.start());
    expect(await done(waiting)).toBe(2);
  });

  it("succeeds without a quorum if the whole log is applied to the database", async () => {
    const { follower, done } = await restartFollowerAlone(5_000);
    expect(await done(read(follower.channel("client")))).toBe(2);
  });
});

it("a new learner serves a serializable read only after it has received the keys", async () => {
  const { cluster, world, leader, follower, done } = await startElectedCluster();
  await done(callStore(leader.channel("client"), { kind: "put", key: "a", value: "1" }));
  let read: Promise<unknown> | undefined;
  const replaced = replaceMember({
    member: follower,
    others: cluster.members.filter((member) => member !== follower),
    world,
    learnsFirst: true,
    isHopeless: () => false,
    onRemoved: async () => {
      follower.kill("process");
      follower.disk.wipe();
    },
    onAdded: () => {
      follower.initialClusterState = "existing";
      follower.disk.faults.slowdown = 20;
      read = follower.start().then(() => callStore(follower.channel("client"), READ));
    },
  });
  await done(replaced);
  expect(await read).toMatchObject({ revision: 2, count: 1 });
});
