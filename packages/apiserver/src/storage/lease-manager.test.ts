import { VirtualClock } from "@sagong/base";
import { describe, expect, it } from "vitest";
import { LeaseManager } from "./lease-manager.ts";

describe("LeaseManager", () => {
  it("get() shares one lease per minute, with a TTL that is long enough for every caller", async () => {
    const clock = new VirtualClock();
    const leases = new LeaseManager(clock);
    const granted: number[] = [];
    const grant = async (ttl: number): Promise<bigint> => BigInt(granted.push(ttl));
    const get = (ttl = 3_600): Promise<bigint> => leases.get(ttl, grant);
    expect(await Promise.all([get(), get(), get(60)])).toEqual([1n, 1n, 2n]);
    clock.advance(59_999);
    expect(await get()).toBe(1n);
    clock.advance(1);
    expect(await get()).toBe(3n);
    expect(granted).toEqual([3_660, 63, 3_660]);
  });

  it("get() starts a new lease after a thousand objects or a failed grant", async () => {
    const leases = new LeaseManager(new VirtualClock());
    let count = 0n;
    const grant = async (): Promise<bigint> => ++count;
    for (let i = 0; i < 1_000; i++) await leases.get(3_600, grant);
    expect(await leases.get(3_600, grant)).toBe(2n);
    const refuse = (): Promise<bigint> => Promise.reject(new Error("no leader"));
    await expect(leases.get(7_200, refuse)).rejects.toThrow("no leader");
    expect(await leases.get(7_200, grant)).toBe(3n);
  });
});
