import { describe, expect, it } from "vitest";
import { hostNetwork, legacyNetwork, podNetwork } from "./network.ts";
import { networkOfStore, restoredNetwork } from "./network-of-store.ts";

const reservedIpKeys = (...ips: readonly string[]): readonly string[] =>
  ips.map((ip) => `/registry/ranges/serviceips/${ip}`);

describe("networkOfStore()", () => {
  it("returns a cluster's service IP ranges", () => {
    expect(
      networkOfStore(reservedIpKeys("127.102.128.10", "127.102.128.1", "127.102.7.1")),
    ).toEqual(hostNetwork(38));
    expect(networkOfStore(reservedIpKeys("10.96.0.1", "10.96.31.7"))).toEqual(podNetwork(0));
  });

  it("recognizes version 0.1.0, whose API server has a loopback address", () => {
    const older = (port: number) => [
      `/registry/masterleases/${port}/127.0.0.1`,
      ...reservedIpKeys("10.96.0.1"),
    ];
    expect(networkOfStore(older(6443))).toEqual(legacyNetwork(0));
    expect(networkOfStore(older(6448))).toEqual(legacyNetwork(5));
    const ownNetworks = ["/registry/masterleases/6443/192.0.2.1", ...reservedIpKeys("10.96.0.1")];
    expect(networkOfStore(ownNetworks)).toEqual(podNetwork(0));
  });

  it("returns undefined for other stores", () => {
    expect(networkOfStore(["greeting", ...reservedIpKeys("192.168.0.1")])).toBeUndefined();
  });
});

it("restoredNetwork() replaces a folder's network only if the service addresses differ", () => {
  expect(restoredNetwork(hostNetwork(0), hostNetwork(7))).toEqual(hostNetwork(7));
  expect(restoredNetwork(hostNetwork(0), undefined)).toEqual(hostNetwork(0));
  // A folder of version 0.1.0, with and without a network in its record.
  expect(restoredNetwork(podNetwork(0), legacyNetwork(5))).toEqual(legacyNetwork(5));
  expect(restoredNetwork(undefined, podNetwork(0))).toBeUndefined();
  expect(restoredNetwork(legacyNetwork(5), podNetwork(0))).toEqual(legacyNetwork(5));
});
