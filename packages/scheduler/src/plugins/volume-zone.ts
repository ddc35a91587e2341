/**
 * Allows only nodes in the zones and regions that are named in the labels of a volume
 * (kube-scheduler's VolumeZone). Newer volumes use node affinity instead, which VolumeBinding
 * checks.
 */
import type { Node, PersistentVolume } from "@sagong/api/gen/core-v1";
import type { FilterPlugin, Refusal } from "../framework/plugin.ts";
import { claimsOf } from "./volume-binding/volume-binding.ts";

const ELSEWHERE: Refusal = {
  reasons: ["node(s) had no available volume zone"],
  resolvable: false,
};

/**
 * Maps old label names to their new names. A volume may use the old name while a node uses the new
 * one.
 */
const NEWER: ReadonlyMap<string, string> = new Map([
  ["failure-domain.beta.kubernetes.io/zone", "topology.kubernetes.io/zone"],
  ["failure-domain.beta.kubernetes.io/region", "topology.kubernetes.io/region"],
]);
const LABELS = [...NEWER.keys(), ...NEWER.values()];

interface ZoneConstraint {
  readonly label: string;
  readonly values: ReadonlySet<string>;
}

export const volumeZone: FilterPlugin = {
  name: "VolumeZone",
  helpedBy: ["node-added", "node-labels", "storage-changed"],
  filter: ({ pod }, { storage }) => {
    const places = claimsOf(pod, storage).flatMap(({ spec }) => {
      const volume = spec?.volumeName ? storage.volume(spec.volumeName) : undefined;
      return volume ? zoneConstraintsOf(volume) : [];
    });
    if (places.length === 0) return undefined;
    return ({ node }) => (matchesZones(node, places) ? undefined : ELSEWHERE);
  },
};

/**
 * Zones and regions of a volume. A label can contain several zones, separated by two underscores.
 */
function zoneConstraintsOf({ metadata }: PersistentVolume): readonly ZoneConstraint[] {
  return LABELS.flatMap((label) => {
    const value = metadata.labels?.[label];
    return value === undefined ? [] : [{ label, values: new Set(value.split("__")) }];
  });
}

function matchesZones({ metadata }: Node, places: readonly ZoneConstraint[]): boolean {
  const { labels = {} } = metadata;
  // Nodes without any zone label are accepted, because a cluster with a single zone needs no
  // labels.
  if (!LABELS.some((label) => labels[label] !== undefined)) return true;
  return places.every(({ label, values }) => {
    const value = labels[label] ?? labels[NEWER.get(label) ?? ""];
    return value !== undefined && values.has(value);
  });
}
