import { LeaseGrantRequest, LeaseService } from "@sagong/kv/testing";
import { describe, expect, it } from "vitest";
import type { Machine } from "../src/member/machine.ts";
import { startElectedCluster, LIMIT_MS } from "./support/elected-cluster.ts";

const { leaseGrant, leaseKeepAlive, leaseLeases, leaseRevoke, leaseTimeToLive } =
  LeaseService.methods;
const LEASE = { id: 7n };

function grant(member: Machine, ttl: number): Promise<unknown> {
  return member.channel("owner").unary(leaseGrant, LeaseGrantRequest.create({ ...LEASE, ttl }));
}

/** Each lookup returns the remaining seconds or the number of leases that the member reports. */
const QUESTIONS = {
  renewal: async (member: Machine): Promise<number | undefined> => {
    const call = member.channel("owner").duplex(leaseKeepAlive);
    await call.send(LEASE);
    for await (const { ttl } of call.responses) return ttl;
    return undefined;
  },
  TimeToLive: async (member: Machine): Promise<number> =>
    (await member.channel("owner").unary(leaseTimeToLive, { ...LEASE, keys: false })).ttl,
  list: async (member: Machine): Promise<number> =>
    (await member.channel("owner").unary(leaseLeases, {})).leases.length,
};

describe.each([
  ["renewal", 0],
  ["TimeToLive", -1],
  ["list", 0],
] as const)("the %s of a revoked lease", (name, gone) => {
  const ask = QUESTIONS[name];

  it("reports the lease as gone, even if the leader has not written the revocation to disk", async () => {
    const { world, leader, follower, done } = await startElectedCluster();
    await done(grant(leader, 60));
    expect(await done(QUESTIONS.renewal(leader))).toBe(60);
    leader.disk.faults.stalledUntilMs = world.nowMs + 500;
    await done(follower.channel("owner").unary(leaseRevoke, LEASE));
    expect(leader.raftStatus()?.appliedIndex).toBeLessThan(leader.raftStatus()?.commitIndex ?? 0);
    expect(await done(ask(leader))).toBe(gone);
  });

  it("fails on a former leader that was paused and is partitioned", async () => {
    const { cluster, world, leader, follower, done, isolate } = await startElectedCluster();
    await done(grant(leader, 20));
    expect(await done(QUESTIONS.renewal(leader))).toBe(20);
    isolate(leader);
    leader.pause(14_000);
    await world.runUntilTrue(() => cluster.leader !== leader, world.nowMs + LIMIT_MS);
    await world.runUntil(world.nowMs + 1_000);
    await done(follower.channel("owner").unary(leaseRevoke, LEASE));
    await world.runUntilTrue(() => !leader.isPaused, world.nowMs + LIMIT_MS);
    await expect(done<unknown>(ask(leader))).rejects.toThrow(/no leader|timed out/);
  });
});

it("a lease that a renewal reported as expired stays expired after a leader change", async () => {
  const { world, leader, follower, done } = await startElectedCluster();
  await done(grant(leader, 2));
  await world.runUntil(world.nowMs + 2_001);
  expect(await done(QUESTIONS.renewal(leader))).toBe(0);
  leader.kill("process");
  expect(await done(QUESTIONS.renewal(follower))).toBe(0);
});
