import { canCreateNetworkNamespaces, NetworkNamespace } from "@sagong/base/testing";
import { describe, expect, it } from "vitest";
import { findUnroutedRanges } from "./machine-address.ts";

describe.skipIf(!canCreateNetworkNamespaces())("findUnroutedRanges()", () => {
  it("returns the ranges to which the machine has no route, for each IP family", async () => {
    const ranges = ["10.96.0.0/16", "fd00:96::/112", "fd00:198::/112"];
    const network = await NetworkNamespace.open();
    const unrouted = (): readonly string[] => findUnroutedRanges(ranges, network.entrance);
    try {
      expect(unrouted()).toEqual(ranges);
      await network.run("ip", "route", "add", "10.96.0.0/16", "dev", "lo");
      expect(unrouted()).toEqual(ranges.slice(1));
      await network.run("ip", "-6", "route", "add", "default", "dev", "lo");
      expect(unrouted()).toEqual([]);
    } finally {
      await network.close();
    }
  });
});
