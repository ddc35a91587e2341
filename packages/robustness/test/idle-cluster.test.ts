/** An idle cluster sleeps, and still notices failures in time. Virtual time makes the counts exact. */
import { encodeUtf8 } from "@sagong/base";
import {
  KvService,
  LeaseGrantRequest,
  LeaseService,
  PutRequest,
  RangeRequest,
} from "@sagong/kv/testing";
import { expect, it, vi } from "vitest";
import { type ElectedCluster, startElectedCluster } from "./support/elected-cluster.ts";

const { put, range } = KvService.methods;
const key = encodeUtf8("key");
/** Delays that reach each phase of a quiet leader's heartbeats and of a follower's sleep. */
const PHASES_MS = [0, 110, 220, 330, 440, 550, 660];

async function startIdleCluster(phaseMs = 0) {
  const started = await startElectedCluster({ hasDefaultDelays: true });
  await started.world.runUntil(started.world.nowMs + 2_000 + phaseMs);
  return started;
}

/** Returns the time until a member other than the first leader leads. */
async function timeFailover({ cluster, world, leader }: ElectedCluster) {
  const startMs = world.nowMs;
  await world.runUntilTrue(() => (cluster.leader ?? leader) !== leader, startMs + 10_000);
  return world.nowMs - startMs;
}

it("an idle minute takes few messages and timers", async () => {
  const { cluster, world } = await startIdleCluster();
  const messages = vi.spyOn(cluster.network, "onClientMessage");
  const events = vi.spyOn(world, "after");
  await world.runUntil(world.nowMs + 60_000);
  // Two followers answer 200 heartbeats each.
  expect(messages.mock.calls.length).toBeLessThanOrEqual(850);
  expect(events.mock.calls.length).toBeLessThanOrEqual(1_700);
});

it.each(PHASES_MS)("a silent leader is replaced in two election timeouts (%i)", async (phaseMs) => {
  const started = await startIdleCluster(phaseMs);
  started.isolate(started.leader);
  expect(await timeFailover(started)).toBeLessThanOrEqual(2_000);
});

it.each(PHASES_MS)("a killed leader is replaced in a few ticks (%i)", async (phaseMs) => {
  const started = await startIdleCluster(phaseMs);
  started.leader.kill("process");
  expect(await timeFailover(started)).toBeLessThanOrEqual(500);
});

it.each(PHASES_MS)("an isolated leader resigns after an election timeout (%i)", async (phaseMs) => {
  const { world, leader, isolate } = await startIdleCluster(phaseMs);
  isolate(leader);
  await world.runUntil(world.nowMs + 1_100);
  expect(leader.raftStatus()?.role).not.toBe("leader");
});

it.each(PHASES_MS)("pauses and reset connections cause no election (%i)", async (phaseMs) => {
  const { cluster, world, leader } = await startIdleCluster(phaseMs);
  const term = leader.raftStatus()?.term;
  const followers = cluster.members.filter((member) => member !== leader);
  const troubles = [
    () => leader.pause(600),
    () => followers[0]?.pause(3_000),
    () => cluster.members.forEach((member) => member.pause(3_000)),
    () => followers.forEach(({ name }) => cluster.network.breakConnections(name, leader.name)),
  ];
  for (const cause of troubles) {
    cause();
    await world.runUntil(world.nowMs + 6_000 + phaseMs);
    expect(leader.raftStatus()).toMatchObject({ role: "leader", term });
  }
});

it("a short lease expires in time beside a long one", async () => {
  const { world, leader, done } = await startIdleCluster();
  const client = leader.channel("client");
  const grant = (ttl: number) =>
    done(client.unary(LeaseService.methods.leaseGrant, LeaseGrantRequest.create({ ttl })));
  const count = async () => (await done(client.unary(range, RangeRequest.create({ key })))).count;
  await grant(3_600);
  const { id: lease } = await grant(5);
  const grantedMs = world.nowMs;
  await done(client.unary(put, PutRequest.create({ key, lease })));
  await world.runUntil(grantedMs + 4_900);
  expect(await count()).toBe(1);
  await world.runUntil(grantedMs + 5_200);
  expect(await count()).toBe(0);
});
