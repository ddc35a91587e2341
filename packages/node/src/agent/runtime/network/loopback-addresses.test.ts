import { describe, expect, it } from "vitest";
import { LoopbackAddresses } from "./loopback-addresses.ts";

describe("LoopbackAddresses", () => {
  it("allocate() gives each address once and skips reserved ones", () => {
    const addresses = new LoopbackAddresses("127.70.0.0/16");
    addresses.reserve("127.70.0.2");
    expect([addresses.allocate(), addresses.allocate()]).toEqual(["127.70.0.1", "127.70.0.3"]);
    addresses.release("127.70.0.1");
    expect(addresses.allocate()).toBe("127.70.0.4");
  });

  it("allocate() fails when the range is exhausted", () => {
    const addresses = new LoopbackAddresses("127.70.0.0/16");
    const all = new Set(Array.from({ length: 16_382 }, () => addresses.allocate()));
    expect(all.size).toBe(16_382);
    expect(all.has("127.70.63.254")).toBe(true);
    expect(() => addresses.allocate()).toThrow("all 16382 of the range are in use");
  });

  it.each(["127.64.0.0/16", "10.64.0.0/16", "172.31.0.0/16", "192.168.0.0/16", "100.64.0.0/16"])(
    "accepts %s",
    (range) => {
      expect(new LoopbackAddresses(range).allocate()).toBe(range.replace("0.0/16", "0.1"));
    },
  );

  it.each([
    "8.8.0.0/16",
    "172.32.0.0/16",
    "127.64.0.1/24",
    "127.64.0.0/31",
    "127.300.0.0/16",
    "10.0.0.0/8",
    "",
  ])("rejects %j", (range) => {
    expect(() => new LoopbackAddresses(range)).toThrow(`Cannot use pod CIDR "${range}"`);
  });

  it("allocates only addresses within the range, even if the range is small", () => {
    const addresses = new LoopbackAddresses("127.1.255.252/30");
    expect([addresses.allocate(), addresses.allocate()]).toEqual([
      "127.1.255.253",
      "127.1.255.254",
    ]);
    expect(() => addresses.allocate()).toThrow("all 2 of the range are in use");
  });

  it("check() reports what is missing if the range is not reachable", async () => {
    await new LoopbackAddresses("127.70.0.0/16").check();
    await expect(new LoopbackAddresses("10.213.0.0/16").check()).rejects.toThrow(
      'add a route, such as "ip route add local 10.213.0.0/16 dev lo"',
    );
  });
});
