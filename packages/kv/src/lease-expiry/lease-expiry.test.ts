import { silentLogger, VirtualClock } from "@sagong/base";
import type { RaftRole, RaftStatus } from "@sagong/raft";
import { describe, expect, it } from "vitest";
import { AppliedWaiters } from "../consensus/applied-waiters.ts";
import { LeaseExpiry } from "./lease-expiry.ts";
import { Lessor } from "../lease/lessor.ts";

const settle = (): Promise<void> => new Promise((done) => setImmediate(done));

function setup(options: { revokeFails?: boolean } = {}) {
  const clock = new VirtualClock();
  const lessor = new Lessor();
  const applied = new AppliedWaiters(10);
  const revoked: { id: bigint; term: number }[] = [];
  const state: { role: RaftRole; term: number; lastIndex: number } = {
    role: "follower",
    term: 1,
    lastIndex: 10,
  };
  let listener: (status: RaftStatus) => void = () => {};
  const status = (): RaftStatus => ({
    nodeId: 1n,
    role: state.role,
    term: state.term,
    leaderId: 1n,
    commitIndex: 10,
    appliedIndex: 10,
    lastIndex: state.lastIndex,
  });
  let reads = 0;
  const leadership = { isCurrent: true, isRevoking: false, confirmed: Promise.resolve() };
  const expiry = new LeaseExpiry({
    lessor,
    applied,
    clock,
    logger: silentLogger,
    electionTimeoutMs: 1_000,
    raft: {
      status,
      onLeaderChange: (added: (status: RaftStatus) => void) => {
        listener = added;
        return () => {};
      },
    },
    isRevocationPending: () => leadership.isRevoking,
    readKeys: async (id) => [Uint8Array.of(Number(id))],
    confirmation: {
      checkCurrent: () => leadership.isCurrent,
      confirm: async () => {
        reads++;
        await leadership.confirmed;
      },
    },
    revoke: async (request) => {
      revoked.push(request);
      if (options.revokeFails) throw new Error("no quorum");
      lessor.revoke(request.id);
    },
  });
  const become = async (role: RaftRole, term: number): Promise<void> => {
    Object.assign(state, { role, term });
    listener(status());
    await settle();
  };
  return { clock, lessor, applied, expiry, revoked, state, become, leadership, reads: () => reads };
}

describe("LeaseExpiry", () => {
  it("does not renew a lease whose revocation a follower may have applied", async () => {
    const { clock, lessor, expiry, become, leadership } = setup();
    await become("leader", 2);
    lessor.grant(7n, 5, clock.monotonicMs());
    leadership.isRevoking = true;
    const renewal = expiry.renew(7n);
    lessor.revoke(7n);
    expect(await renewal).toBe(0);
  });

  it("revokes expired leases, and passes along the Raft term in which it detected the expiry", async () => {
    const { clock, lessor, revoked, become } = setup();
    await become("leader", 2);
    lessor.grant(7n, 5, clock.monotonicMs());
    clock.advance(4_500);
    expect(revoked).toEqual([]);
    clock.advance(501);
    expect(revoked).toEqual([{ id: 7n, term: 2 }]);
  });

  it("revokes nothing on a follower or after losing leadership", async () => {
    const { clock, lessor, revoked, become } = setup();
    lessor.grant(7n, 5, clock.monotonicMs());
    clock.advance(60_000);
    await become("leader", 2);
    await become("follower", 3);
    clock.advance(60_000);
    expect(revoked).toEqual([]);
  });

  it("checks expiry only after applying all entries of earlier terms", async () => {
    const { applied, expiry, state, become } = setup();
    state.lastIndex = 12;
    await become("leader", 2);
    expect(expiry.isPrimary).toBe(false);
    applied.advanceTo(12);
    await settle();
    expect(expiry.isPrimary).toBe(true);
  });

  it("extends every lease to its TTL plus two election timeouts on becoming leader", async () => {
    const { clock, lessor, revoked, become } = setup();
    lessor.grant(7n, 5, clock.monotonicMs());
    clock.advance(100_000);
    await become("leader", 2);
    clock.advance(6_900);
    expect(revoked).toEqual([]);
    clock.advance(600);
    expect(revoked).toHaveLength(1);
  });

  it("runs at most 16 revocations at a time, and queues the rest", async () => {
    const { clock, lessor, revoked, become } = setup();
    await become("leader", 2);
    for (let id = 1n; id <= 40n; id++) lessor.grant(id, 1, clock.monotonicMs());
    clock.advance(1_001);
    expect(revoked).toHaveLength(16);
    for (let i = 0; i < 10; i++) await settle();
    expect(revoked).toHaveLength(40);
  });

  it("retries a failed revocation", async () => {
    const { clock, lessor, revoked, become } = setup({ revokeFails: true });
    await become("leader", 2);
    lessor.grant(7n, 1, clock.monotonicMs());
    clock.advance(1_001);
    await settle();
    clock.advance(500);
    expect(revoked).toHaveLength(2);
  });

  it("renew() extends a lease, and does a linearizable read before it reports a lease as missing", async () => {
    const { clock, lessor, expiry, revoked, become, reads } = setup();
    await become("leader", 2);
    lessor.grant(7n, 5, clock.monotonicMs());
    clock.advance(4_000);
    expect(await expiry.renew(7n)).toBe(5);
    expect(reads()).toBe(0);
    clock.advance(4_500);
    expect(revoked).toEqual([]);
    expect(await expiry.renew(8n)).toBe(0);
    expect(reads()).toBe(1);
  });

  it("renew() reports an expired lease as gone only after its revocation", async () => {
    const { clock, lessor, expiry, become } = setup();
    await become("leader", 2);
    clock.advance(100);
    lessor.grant(7n, 5, clock.monotonicMs());
    clock.advance(5_000);
    expect(lessor.size).toBe(1);
    expect(await expiry.renew(7n)).toBe(0);
    expect(lessor.size).toBe(0);
  });

  it("renew() fails if an expired lease cannot be revoked", async () => {
    const { clock, lessor, expiry, become } = setup({ revokeFails: true });
    await become("leader", 2);
    lessor.grant(7n, 5, clock.monotonicMs());
    clock.advance(5_000);
    await expect(expiry.renew(7n)).rejects.toThrow("request timed out");
  });

  it("renew() stops waiting for a confirmation when the member no longer leads", async () => {
    const { clock, lessor, expiry, become, leadership } = setup();
    await become("leader", 2);
    lessor.grant(7n, 5, clock.monotonicMs());
    Object.assign(leadership, { isCurrent: false, confirmed: new Promise(() => {}) });
    const renewed = Promise.resolve(expiry.renew(7n)).catch((error: unknown) => error);
    await become("follower", 3);
    expect(String(await renewed)).toContain("leader changed");
  });

  it("keeps a lease if its ID was granted again while the old revocation was queued", async () => {
    const { clock, lessor, revoked, become } = setup();
    await become("leader", 2);
    for (let id = 1n; id <= 17n; id++) lessor.grant(id, 1, clock.monotonicMs());
    clock.advance(1_001);
    lessor.revoke(17n);
    lessor.grant(17n, 60, clock.monotonicMs());
    await settle();
    expect(revoked).toHaveLength(16);
  });

  it("timesOf() returns the remaining whole seconds, and the keys on request", async () => {
    const { clock, lessor, expiry, become } = setup();
    await become("leader", 2);
    lessor.grant(7n, 10, clock.monotonicMs());
    clock.advance(2_300);
    expect(await expiry.timesOf(7n, { withKeys: true })).toEqual({
      ttlSeconds: 7,
      grantedSeconds: 10,
      keys: [Uint8Array.of(7)],
    });
    expect(await expiry.timesOf(8n, { withKeys: false })).toMatchObject({ ttlSeconds: -1 });
  });
});
