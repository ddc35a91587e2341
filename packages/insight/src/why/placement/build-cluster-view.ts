/** Builds the cluster view for the scheduler's plugins from the known data. Pure. */
import {
  CSI_DRIVERS,
  CSI_NODES,
  DEVICE_CLASSES,
  DEVICE_TAINT_RULES,
  isServed,
  NAMESPACES,
  NODES,
  PERSISTENT_VOLUME_CLAIMS,
  PERSISTENT_VOLUMES,
  PODS,
  RESOURCE_CLAIMS,
  RESOURCE_SLICES,
  STORAGE_CLASSES,
  type Stored,
} from "@sagong/api";
import type { Node, Pod } from "@sagong/api/gen/core-v1";
import { hasEnded, volumeClaimNames } from "@sagong/api/types";
import {
  ClusterCache,
  type ClusterView,
  type DeviceView,
  type StorageView,
} from "@sagong/scheduler/framework";
import { devicesIn, extendedResourcesOf } from "@sagong/scheduler/plugins";
import type { Facts } from "../facts.ts";

export interface ClusterPart {
  readonly nodes: readonly Stored<Node>[];
  readonly pods: readonly Stored<Pod>[];
}

/** Building a view visits all pods, so the waiting pods of one round share it. */
const caches = new WeakMap<Facts, ClusterCache>();
const EMPTY = new ClusterCache();

/** Undefined if the server denies access to a part of it. The next call changes the result. */
export function clusterOf(facts: Facts, pod: Pod, part?: ClusterPart): ClusterView | undefined {
  const cache = part ? buildCache(facts, part) : (caches.get(facts) ?? buildCache(facts));
  if (!cache) return undefined;
  if (!part) caches.set(facts, cache);
  const storage = usesClaims(pod) ? storageOf(facts, pod.metadata.namespace) : EMPTY.storage;
  const devices = usesDevices(facts, pod) ? devicesOf(facts) : EMPTY.devices;
  if (!storage || !devices) return undefined;
  cache.storage = storage;
  cache.devices = devices;
  return cache;
}

function buildCache(facts: Facts, part?: ClusterPart): ClusterCache | undefined {
  const { nodes, pods } = part ?? { nodes: facts.list(NODES), pods: facts.list(PODS) };
  const namespaces = facts.list(NAMESPACES);
  if (!nodes || !pods) return undefined;
  const cache = new ClusterCache();
  for (const { metadata } of namespaces ?? []) {
    cache.setNamespace(metadata.name, metadata.labels ?? {});
  }
  for (const node of nodes) cache.setNode(node.metadata.name, node);
  for (const one of pods) {
    const { nodeName } = one.spec ?? {};
    if (nodeName && !hasEnded(one)) cache.setPod(one, nodeName);
  }
  return cache;
}

function usesClaims(pod: Pod): boolean {
  return volumeClaimNames(pod).length > 0;
}

function storageOf(facts: Facts, namespace: string | undefined): StorageView | undefined {
  const claims = facts.list(PERSISTENT_VOLUME_CLAIMS, namespace);
  const volumes = facts.list(PERSISTENT_VOLUMES);
  const classes = facts.list(STORAGE_CLASSES);
  if (!claims || !volumes || !classes) return undefined;
  return {
    claim: (_, name) => claims.find(({ metadata }) => metadata.name === name),
    volume: (name) => volumes.find(({ metadata }) => metadata.name === name),
    volumes: () => volumes,
    storageClass: (name) => classes.find(({ metadata }) => metadata.name === name),
    csiDriver: (name) => facts.list(CSI_DRIVERS)?.find(({ metadata }) => metadata.name === name),
    csiNode: (name) => facts.list(CSI_NODES)?.find(({ metadata }) => metadata.name === name),
    attachments: () => new Map(),
  };
}

function usesDevices(facts: Facts, pod: Pod): boolean {
  if (pod.spec?.resourceClaims?.length) return true;
  return extendedResourcesOf(pod).length > 0 && Boolean(facts.list(DEVICE_CLASSES)?.length);
}

function devicesOf(facts: Facts): DeviceView | undefined {
  const claims = facts.list(RESOURCE_CLAIMS);
  const classes = facts.list(DEVICE_CLASSES);
  const slices = facts.list(RESOURCE_SLICES);
  const rules = isServed(facts.resources, DEVICE_TAINT_RULES) ? facts.list(DEVICE_TAINT_RULES) : [];
  if (!claims || !classes || !slices) return undefined;
  const taken = new Set(claims.flatMap(({ status }) => devicesIn(status?.allocation)));
  return {
    claim: (namespace, name) =>
      claims.find(({ metadata }) => metadata.namespace === namespace && metadata.name === name),
    isBeingAllocated: () => false,
    deviceClass: (name) => classes.find(({ metadata }) => metadata.name === name),
    classes: () => classes,
    slices: () => slices,
    taintRules: () => rules ?? [],
    taken: () => taken,
  };
}
