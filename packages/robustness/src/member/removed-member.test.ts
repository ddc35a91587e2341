import { encodeUtf8 } from "@sagong/base";
import { ClusterService, KvService, PutRequest } from "@sagong/kv/testing";
import { describe, expect, it } from "vitest";
import { SimulatedWorld } from "../world/simulated-world.ts";
import { Cluster } from "./cluster.ts";
import type { Machine } from "./machine.ts";

/** The timeout in simulated time. */
const LIMIT_MS = 30_000;

interface Removal {
  readonly cluster: Cluster;
  readonly leader: Machine;
  readonly other: Machine;
}

/** Removes the leader. At that moment, no other member knows that the removal is committed. */
async function removeLeader(members: number): Promise<Removal> {
  const world = new SimulatedWorld(1);
  const cluster = new Cluster({ world, members });
  await world.settle(cluster.start(), LIMIT_MS);
  await world.runUntilTrue(() => cluster.leader !== undefined, LIMIT_MS);
  await world.runUntil(world.nowMs + 6_000); // Members count as healthy after five seconds.
  const { leader } = cluster;
  const other = cluster.members.find((member) => member !== leader);
  if (!leader || !other) throw new Error(`nobody was elected in ${LIMIT_MS} ms`);
  const request = { id: leader.nodeId };
  const removal = leader.channel("operator").unary(ClusterService.methods.memberRemove, request);
  removal.catch(() => {}); // The test does not check whether the call is answered.
  const isRemoved = (): boolean => leader.raftView()?.configuration.voters.length === members - 1;
  expect(await world.runUntilTrue(isRemoved, world.nowMs + LIMIT_MS)).toBe(true);
  return { cluster, leader, other };
}

async function write({ cluster, other }: Removal): Promise<void> {
  const request = PutRequest.create({ key: encodeUtf8("a"), value: encodeUtf8("1") });
  const call = other.channel("client").unary(KvService.methods.put, request, { timeoutMs: 8_000 });
  await cluster.world.settle(call, LIMIT_MS);
}

async function expectOneLeft({ cluster, leader, other }: Removal): Promise<void> {
  const { world } = cluster;
  const isOver = (): boolean => cluster.leader === other && !leader.isRunning;
  expect(await world.runUntilTrue(isOver, world.nowMs + LIMIT_MS)).toBe(true);
  expect(String(leader.failure)).toContain("was removed from the cluster for good");
}

describe("a leader that is removed", () => {
  it("keeps running until the remaining member can continue alone, even after both members crash", async () => {
    const removal = await removeLeader(2);
    const { leader, other, cluster } = removal;
    const { world, network } = cluster;
    network.cut(leader.name, other.name);
    network.cut(other.name, leader.name);
    await world.runUntil(world.nowMs + 100); // By then the member's knowledge is on its disk.
    for (const member of cluster.members) member.kill("process");
    await world.settle(leader.start(), LIMIT_MS);
    await world.runUntil(world.nowMs + 10_000);
    network.heal();
    await world.settle(other.start(), LIMIT_MS);
    await expectOneLeft(removal);
    await write(removal);
  });

  it("transfers leadership at once, so that clients do not wait for an election", async () => {
    const { cluster, leader } = await removeLeader(3);
    const { world } = cluster;
    const isOver = (): boolean => cluster.leader !== undefined && cluster.leader !== leader;
    expect(await world.runUntilTrue(isOver, world.nowMs + 100)).toBe(true);
  });
});
