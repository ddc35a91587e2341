import type { Node } from "@sagong/api/gen/core-v1";
import { expect, it } from "vitest";
import { balanceZones } from "./balance-zones.ts";

function node(zone: string, cpu: string, labels = {}): Node {
  return {
    metadata: { name: zone, labels: { "topology.kubernetes.io/zone": zone, ...labels } },
    status: { allocatable: { cpu }, conditions: [{ type: "Ready", status: "True" }] },
  };
}

/** Each letter is the zone of one endpoint. Returns the hinted zones, or the fault. */
function balance(zones: string, nodes: readonly Node[]): string {
  const endpoints = zones.split("").map((zone, i) => ({
    addresses: [`10.0.0.${i}`],
    zone,
    conditions: { ready: true },
    hints: { forZones: [{ name: "old" }] },
  }));
  const { slices, faults } = balanceZones(
    [{ metadata: {}, addressType: "IPv4", endpoints }],
    nodes,
  );
  const hints = slices[0]?.endpoints.map((one) => one.hints?.forZones?.[0]?.name ?? "");
  return [...(hints ?? []), ...faults].join("");
}

const EQUAL = [node("a", "2"), node("b", "2000m")];

it("keeps endpoints in their zones, and lends some to zones that have too few", () => {
  expect(balance("abab", EQUAL)).toBe("abab");
  expect(balance("aaaa", EQUAL)).toBe("aabb");
  expect(balance("aabb", [node("a", "6"), node("b", "2")])).toBe("aaba");
  expect(balance("ac", EQUAL)).toBe("ab");
});

it("removes all hints if a zone would be overloaded, or if the nodes' zones are unknown", () => {
  expect(balance("aab", EQUAL)).toMatch(/^3 ready endpoints cannot be shared fairly/);
  expect(balance("ab", [...EQUAL, node("", "2")])).toMatch(/^The node .* has no zone/);
  const controlPlane = node("b", "2", { "node-role.kubernetes.io/control-plane": "" });
  expect(balance("ab", [node("a", "2"), controlPlane])).toMatch(/^Fewer than two zones/);
});
