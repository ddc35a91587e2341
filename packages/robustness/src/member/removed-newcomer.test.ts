import { ClusterService } from "@sagong/kv/testing";
import { expect, it } from "vitest";
import { SimulatedWorld } from "../world/simulated-world.ts";
import { Cluster } from "./cluster.ts";
import type { Machine } from "./machine.ts";

/** The timeout in simulated time. */
const LIMIT_MS = 30_000;

async function startCluster(members: number): Promise<Cluster> {
  const world = new SimulatedWorld(1);
  const cluster = new Cluster({ world, members });
  await world.settle(cluster.start(), LIMIT_MS);
  await world.runUntilTrue(() => cluster.leader !== undefined, LIMIT_MS);
  await world.runUntil(world.nowMs + 6_000); // Members count as healthy after five seconds.
  return cluster;
}

function followersOf({ members, leader }: Cluster): readonly [Machine, Machine] {
  const [first, second] = members.filter((member) => member !== leader);
  if (!leader || !first || !second) throw new Error(`nobody was elected in ${LIMIT_MS} ms`);
  return [first, second];
}

/** Restarts the member without its data folder, configured to fetch its data from its peers. */
async function restartWithoutData({ world }: Cluster, member: Machine): Promise<void> {
  member.kill("process");
  member.disk.wipe();
  member.initialClusterState = "existing";
  await world.settle(member.start(), LIMIT_MS);
}

/** Removes the member while its peers cannot reach it. Its own streams to the peers stay open. */
async function removeMember({ world, leader, network }: Cluster, member: Machine): Promise<void> {
  const channel = leader?.channel("operator");
  if (!channel) throw new Error("nobody leads");
  const request = { id: member.nodeId };
  await world.settle(channel.unary(ClusterService.methods.memberRemove, request), LIMIT_MS);
  network.heal();
}

async function expectMemberStopped({ world }: Cluster, member: Machine): Promise<void> {
  await world.runUntilTrue(() => !member.isRunning, world.nowMs + LIMIT_MS);
  expect(String(member.failure)).toContain("was removed from the cluster for good");
}

it("a member without data stops if it is removed before the leader has contacted it", async () => {
  const cluster = await startCluster(3);
  const { world, network, members } = cluster;
  const [member] = followersOf(cluster);
  await restartWithoutData(cluster, member);
  const takesPart = (): boolean => (member.raftStatus()?.term ?? 0) > 0;
  expect(await world.runUntilTrue(takesPart, world.nowMs + LIMIT_MS)).toBe(true);
  expect(member.raftStatus()).toMatchObject({ lastIndex: 0, leaderId: undefined });
  for (const { name } of members) {
    if (name === member.name) continue;
    network.cut(name, member.name);
    network.cut(member.name, name);
  }
  await removeMember(cluster, member);
  await expectMemberStopped(cluster, member);
});

it("a member without data stops when it is removed while it waits for another member", async () => {
  const cluster = await startCluster(5);
  const { world } = cluster;
  const [member, away] = followersOf(cluster);
  away.kill("process");
  await restartWithoutData(cluster, member);
  await world.runUntil(world.nowMs + 6_000);
  expect(member.raftStatus()).toMatchObject({ term: 0 });
  await removeMember(cluster, member);
  await expectMemberStopped(cluster, member);
});
