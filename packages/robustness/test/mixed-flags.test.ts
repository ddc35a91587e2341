/**
 * Members with different flags, as during a rolling restart, must apply entries identically. The
 * simulator's `changed-flags` fault found a violation: a lease's minimum TTL depends on the
 * election timeout, and each member had applied its own minimum.
 */
import { LeaseGrantRequest, LeaseService } from "@sagong/kv/testing";
import { describe, expect, it } from "vitest";
import { Cluster } from "../src/member/cluster.ts";
import { SimulatedWorld } from "../src/world/simulated-world.ts";

const ELECTION_TIMEOUTS_MS = [1_000, 3_000, 5_000] as const;

describe("members with different election timeouts", () => {
  it("agree on a lease's TTL, and use the minimum TTL of the member that granted the lease", async () => {
    const world = new SimulatedWorld(1);
    const cluster = new Cluster({ world, members: 3 });
    const { members } = cluster;
    for (const [i, electionTimeoutMs] of ELECTION_TIMEOUTS_MS.entries()) {
      members[i]!.flags = { electionTimeoutMs };
    }
    await world.settle(cluster.start(), 60_000);
    await world.runUntil(world.nowMs + 10_000);
    for (const [i, member] of members.entries()) {
      const request = LeaseGrantRequest.create({ id: BigInt(i + 1), ttl: 1 });
      const grant = member.channel("tenant").unary(LeaseService.methods.leaseGrant, request);
      const { ttl } = await world.settle(grant, 10_000);
      expect(ttl).toBe([2, 5, 8][i]);
    }
    await world.runUntil(world.nowMs + 500);
    const digests = members.map((member) => member.appliedDigest());
    expect(digests).toEqual([digests[0], digests[0], digests[0]]);
  });
});
