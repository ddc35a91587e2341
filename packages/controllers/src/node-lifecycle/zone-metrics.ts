/** Metrics of nodes by zone, with the names of kube-controller-manager (pkg/controller/nodelifecycle). */
import type { Node } from "@sagong/api/gen/core-v1";
import type { MetricsRegistry } from "@sagong/base";

export interface ObservedNode {
  readonly node: Node;
  readonly isReady: boolean;
}

interface ZoneSize {
  size: number;
  unready: number;
}

type Row = readonly [name: string, help: string, value: (zone: ZoneSize) => number];

const GAUGES: readonly Row[] = [
  [
    "zone_health",
    "Gauge measuring percentage of healthy nodes per zone.",
    ({ size, unready }) => (100 * (size - unready)) / size,
  ],
  ["zone_size", "Gauge measuring number of registered Nodes per zones.", ({ size }) => size],
  [
    "unhealthy_nodes_in_zone",
    "Gauge measuring number of not Ready Nodes per zones.",
    ({ unready }) => unready,
  ],
];

/** `nodes` is called for each scrape. It returns no nodes while another controller manager is the leader. */
export function registerZoneMetrics(
  registry: MetricsRegistry,
  nodes: () => readonly ObservedNode[],
): void {
  for (const [name, help, value] of GAUGES) {
    registry.registerMultiCallback({ name: `node_collector_${name}`, help, kind: "gauge" }, () =>
      [...countByZone(nodes())].map(([zone, counts]) => [{ zone }, value(counts)] as const),
    );
  }
}

function countByZone(nodes: readonly ObservedNode[]): ReadonlyMap<string, ZoneSize> {
  const zones = new Map<string, ZoneSize>();
  for (const { node, isReady } of nodes) {
    const name = zoneKey(node);
    const counts = zones.getOrInsert(name, { size: 0, unready: 0 });
    counts.size++;
    if (!isReady) counts.unready++;
  }
  return zones;
}

/** Region and zone in the form of component-helpers' GetZoneKey. */
function zoneKey({ metadata: { labels = {} } }: Node): string {
  const region = labels["topology.kubernetes.io/region"] ?? "";
  const zone = labels["topology.kubernetes.io/zone"] ?? "";
  return region === "" && zone === "" ? "" : `${region}:\u0000:${zone}`;
}
