import { VirtualClock } from "@sagong/base";
import { LeaseLeasesRequest, LeaseService } from "@sagong/kv/testing";
import { type Channel, createMemoryChannel, implement } from "@sagong/rpc";
import { beforeEach, describe, expect, it, vi } from "vitest";
import { type KeptMember, RestartingStore } from "./restarting-store.ts";

const { leaseLeases } = LeaseService.methods;

describe("RestartingStore", () => {
  let clock: VirtualClock;
  let said: string[];
  let starts: number;
  let closed: number;
  let fail: (error: unknown) => void;
  let refusal: Error | undefined;
  let kept: RestartingStore;
  let channel: Channel;

  const start = async (): Promise<KeptMember> => {
    if (refusal) throw refusal;
    starts++;
    const service = implement(LeaseService, {
      leaseLeases: async () => ({ header: undefined, leases: [{ id: BigInt(starts) }] }),
    });
    return {
      memoryChannel: () => createMemoryChannel([service], { clock }),
      onFatal: (listener) => {
        fail = listener;
        return () => {};
      },
      close: async () => {
        closed++;
      },
    };
  };
  const ask = async (): Promise<bigint | undefined> => {
    const { leases } = await channel.unary(leaseLeases, LeaseLeasesRequest.create());
    return leases[0]?.id;
  };

  beforeEach(async () => {
    clock = new VirtualClock();
    said = [];
    starts = closed = 0;
    refusal = undefined;
    const report = (message: string): number => said.push(message);
    kept = await RestartingStore.start({ name: "store-1", clock, report, start });
    channel = kept.memoryChannel();
  });

  it("rejects calls with the reason while its member is down, and serves them again later", async () => {
    expect(await ask()).toBe(1n);
    fail(new Error("the disk is full"));
    await expect(ask()).rejects.toThrow("store-1 stopped because the disk is full");
    clock.advance(500);
    await vi.waitFor(async () => expect(await ask()).toBe(2n));
    expect(closed).toBe(1);
    expect(said).toEqual([
      "store-1 stopped because the disk is full; restarting it in 0.5 s",
      "store-1 restarted",
    ]);
    await kept.close();
    expect(closed).toBe(2);
  });

  it("retries with backoff if the member fails to start", async () => {
    refusal = new Error("still full");
    fail(new Error("the disk is full"));
    clock.advance(500);
    await vi.waitFor(() => expect(said.at(-1)).toContain("still full; restarting it in 1 s"));
    refusal = undefined;
    clock.advance(1_000);
    await vi.waitFor(async () => expect(await ask()).toBe(2n));
    await kept.close();
  });

  it("starts nothing if it is closed while its member is down", async () => {
    fail(new Error("the disk is full"));
    await kept.close();
    clock.advance(60_000);
    expect(starts).toBe(1);
  });
});
