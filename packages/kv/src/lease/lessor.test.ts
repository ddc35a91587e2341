import { describe, expect, it } from "vitest";
import { Lessor } from "./lessor.ts";

describe("Lessor", () => {
  it("sortedByExpiry() sorts by expiry time, or by ID if no expiry is known", () => {
    const lessor = new Lessor();
    for (const [id, ttl] of [[1n, 30] as const, [2n, 10] as const, [3n, 20] as const]) {
      lessor.grant(id, ttl, 0);
    }
    expect(lessor.sortedByExpiry().map(({ id }) => id)).toEqual([1n, 2n, 3n]);
    lessor.promote(0, 0);
    expect(lessor.sortedByExpiry().map(({ id }) => id)).toEqual([2n, 3n, 1n]);
  });

  it("renew() never shortens the extension granted by promote()", () => {
    const lessor = new Lessor();
    lessor.grant(1n, 5, 0);
    lessor.promote(10_000, 2_000);
    expect(lessor.renew(1n, 10_100)).toBe(5);
    expect(lessor.get(1n)?.expiresMs).toBe(17_000);
    lessor.renew(1n, 14_000);
    expect(lessor.get(1n)?.expiresMs).toBe(19_000);
  });

  it("tracks no expiry times on a follower", () => {
    const lessor = new Lessor();
    const lease = lessor.grant(1n, 5, 1_000);
    expect(lessor.listExpired(1e12, 10)).toEqual([]);
    expect(lessor.remainingSeconds(lease, 1e12)).toBe(5);
    lessor.promote(0, 0);
    lessor.demote();
    expect(lessor.listExpired(1e12, 10)).toEqual([]);
  });

  it("expires a lease on the leader when its TTL has passed, and not before", () => {
    const lessor = new Lessor();
    lessor.grant(1n, 5, 0);
    lessor.promote(10_000, 2_000);
    lessor.grant(2n, 3, 10_000);
    expect(lessor.listExpired(12_999, 10)).toEqual([]);
    expect(lessor.listExpired(13_000, 10)).toEqual([2n]);
    expect(lessor.listExpired(17_000, 10)).toEqual([2n, 1n]);
    expect(lessor.listExpired(17_000, 1)).toEqual([2n]);
    expect(lessor.renew(2n, 17_000)).toBe(3);
    expect(lessor.listExpired(19_999, 10)).toEqual([1n]);
    expect(lessor.renew(9n, 0)).toBeUndefined();
  });

  it("reports the remaining time in whole seconds, never below zero", () => {
    const lessor = new Lessor();
    lessor.promote(0, 0);
    const lease = lessor.grant(1n, 5, 0);
    expect([1, 1_001, 4_999, 5_000, 9_000].map((ms) => lessor.remainingSeconds(lease, ms))).toEqual(
      [4, 3, 0, 0, 0],
    );
  });

  it("lists leases in numeric order of their IDs", () => {
    const lessor = new Lessor();
    for (const id of [10n, 9n, 2n ** 62n]) lessor.grant(id, 5, 0);
    expect(lessor.all().map(({ id }) => id)).toEqual([9n, 10n, 2n ** 62n]);
    expect(lessor.size).toBe(3);
  });

  it("adopt() takes over leases, and tracks no expiry times on a follower", () => {
    const [lessor, snapshot] = [new Lessor(), new Lessor()];
    lessor.grant(1n, 5, 0);
    snapshot.grant(2n, 5, 0);
    lessor.adopt(snapshot);
    expect(lessor.get(1n)).toBeUndefined();
    expect(lessor.get(2n)?.expiresMs).toBe(Infinity);
  });
});
