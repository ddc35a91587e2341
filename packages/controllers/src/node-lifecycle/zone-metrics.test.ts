import type { Node } from "@sagong/api/gen/core-v1";
import { MetricsRegistry } from "@sagong/base";
import { expect, it } from "vitest";
import { registerZoneMetrics } from "./zone-metrics.ts";

function nodeIn(zone?: string): Node {
  const labels = zone === undefined ? {} : { "topology.kubernetes.io/zone": zone };
  return { metadata: { name: "node", labels } };
}

it("registerZoneMetrics() counts each zone's nodes when the metrics are scraped", () => {
  const registry = new MetricsRegistry();
  let nodes = [
    { node: nodeIn(), isReady: true },
    { node: nodeIn(), isReady: true },
  ];
  registerZoneMetrics(registry, () => nodes);
  expect(registry.render()).toContain('node_collector_unhealthy_nodes_in_zone{zone=""} 0\n');
  nodes = [
    { node: nodeIn("a"), isReady: false },
    { node: nodeIn("a"), isReady: true },
  ];
  const text = registry.render();
  expect(text).toContain('node_collector_unhealthy_nodes_in_zone{zone=":\0:a"} 1\n');
  expect(text).toContain('node_collector_zone_health{zone=":\0:a"} 50\n');
  expect(text).not.toContain('zone=""');
});
