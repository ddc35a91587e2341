/**
 * Tests members with slow or hanging disks, in the cases that the progress checker does not cover.
 */
import { assertDefined } from "@sagong/base";
import { describe, expect, it } from "vitest";
import { callStore } from "../history/call-store.ts";
import type { KvRequest } from "../history/history.ts";
import { SimulatedWorld } from "../world/simulated-world.ts";
import { Cluster } from "./cluster.ts";
import type { Machine } from "./machine.ts";

const LIMIT_MS = 120_000;
const HANG_MS = 30_000;
const PUT: KvRequest = { kind: "put", key: "a", value: "b" };
const GET: KvRequest = { kind: "range", key: "a" };

async function start(members: number, seed = 1) {
  const world = new SimulatedWorld(seed);
  const cluster = new Cluster({ world, members });
  await world.settle(cluster.start(), LIMIT_MS);
  const call = (member: Machine, request: KvRequest) =>
    world.settle(callStore(member.channel("client"), request, {}), LIMIT_MS);
  for (const member of cluster.members) await call(member, PUT);
  const leader = assertDefined(cluster.leader, "a write was acknowledged");
  const others = cluster.members.filter((member) => member !== leader);
  return { world, cluster, call, leader, others };
}

describe("a cluster whose disks all need up to two election timeouts for a write", () => {
  it.each([1, 3, 5])("keeps its leader and accepts writes with %i members", async (members) => {
    const { cluster, call, leader } = await start(members);
    const { term } = assertDefined(leader.raftStatus(), "it runs");
    for (const { disk } of cluster.members) disk.faults.slowdown = 1_000;
    for (let i = 0; i < 30; i++) await call(leader, PUT);
    expect(leader.raftStatus()).toMatchObject({ role: "leader", term });
  });

  it.each([1, 2, 3])("elects a new leader with seed %i", async (seed) => {
    const { world, cluster, leader } = await start(3, seed);
    for (const { disk } of cluster.members) disk.faults.slowdown = 2_000;
    leader.kill("process");
    const hasLeader = (): boolean => cluster.leader !== undefined;
    expect(await world.runUntilTrue(hasLeader, world.nowMs + HANG_MS)).toBe(true);
  });
});

describe("a leader whose disk hangs", () => {
  it.each(["log", "database"] as const)(
    "resigns once when the disk of its %s hangs, and rejoins later",
    async (device) => {
      const { world, cluster, call, leader, others } = await start(3);
      const { term } = assertDefined(leader.raftStatus(), "it runs");
      const untilMs = world.nowMs + HANG_MS;
      leader.disk.faults.hungUntilMs[device] = untilMs;
      for (const other of others) await call(other, PUT);
      await world.runUntil(untilMs - 1);
      expect(others).toContain(cluster.leader);
      await call(leader, PUT);
      expect(leader.raftStatus()).toMatchObject({ role: "follower", term: term + 1 });
    },
  );

  it("ends a linearizable read with a timeout", async () => {
    const { world, call, leader, others } = await start(3);
    leader.disk.faults.hungUntilMs.log = world.nowMs + HANG_MS;
    for (const other of others) await call(other, PUT);
    await expect(call(leader, GET)).rejects.toThrow("etcdserver: request timed out");
  });
});
