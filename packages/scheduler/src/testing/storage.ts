/** Creates claims, volumes and related objects for tests of the storage plugins. */
import type { Stored } from "@sagong/api";
import type { PersistentVolume, PersistentVolumeClaim, Pod, Volume } from "@sagong/api/gen/core-v1";
import type { ClusterCache } from "../framework/cluster-cache.ts";
import { NO_STORAGE, type StorageView } from "../framework/cluster-view.ts";
import type { CandidateNode } from "../framework/plugin.ts";
import { clusterOf, podOf } from "./cluster-objects.ts";

/** Creates a claim. It is bound to the volume `pv-of-NAME` if that volume exists. */
export function claimOf(
  name: string,
  spec: PersistentVolumeClaim["spec"] = {},
): Stored<PersistentVolumeClaim> {
  return {
    metadata: { name, namespace: "default", uid: `uid-of-${name}`, resourceVersion: "" },
    spec: { volumeName: `pv-of-${name}`, ...spec },
    status: { phase: "Bound" },
  };
}

export function volumeFor(claim: string, parts: Partial<PersistentVolume>): PersistentVolume {
  return { ...parts, metadata: { ...parts.metadata, name: `pv-of-${claim}` } };
}

export function podWith(name: string, ...claims: readonly string[]): Pod {
  const volumes = claims.map((claimName) => ({
    name: claimName,
    persistentVolumeClaim: { claimName },
  }));
  return podWithVolumes(name, ...volumes);
}

export function podWithVolumes(name: string, ...volumes: readonly Volume[]): Pod {
  return podOf(name, { spec: { volumes } });
}

export function storageOf(
  claims: readonly Stored<PersistentVolumeClaim>[],
  volumes: readonly PersistentVolume[] = [],
  more: Partial<StorageView> = {},
): StorageView {
  return {
    ...NO_STORAGE,
    claim: (_, name) => claims.find(({ metadata }) => metadata.name === name),
    volume: (name) => volumes.find(({ metadata }) => metadata.name === name),
    volumes: () => volumes,
    ...more,
  };
}

export function clusterWith(storage: StorageView, nodes: readonly CandidateNode[]): ClusterCache {
  const cluster = clusterOf(nodes);
  cluster.storage = storage;
  return cluster;
}
