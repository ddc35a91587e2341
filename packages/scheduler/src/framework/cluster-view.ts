/** The state of the cluster that plugins can read besides the pod and the node. Pure. */
import type { Stored } from "@sagong/api";
import type { PersistentVolume, PersistentVolumeClaim, Pod } from "@sagong/api/gen/core-v1";
import type { LabelSelector } from "@sagong/api/gen/meta-v1";
import type {
  DeviceClass,
  DeviceTaintRule,
  ResourceClaim,
  ResourceSlice,
} from "@sagong/api/gen/resource-v1";
import type { CSIDriver, CSINode, StorageClass } from "@sagong/api/gen/storage-v1";
import type { NamespaceLabels } from "./affinity-term.ts";
import type { ImageSpread } from "./image-spread.ts";
import type { Nominations } from "./nominations.ts";
import type { CandidateNode } from "./plugin.ts";
import type { DomainCounter } from "./domain-tally.ts";
import type { PodClasses } from "./pod-classes.ts";
import type { DisruptionBudgets } from "./preemption/disruption-budgets.ts";

export interface ClusterView {
  /** All existing nodes in a stable order. */
  nodes(): readonly CandidateNode[];
  node(name: string): CandidateNode | undefined;
  /** Pods that are bound or assumed to be bound, in groups. */
  readonly podClasses: PodClasses;
  /** Number of existing nodes in each topology domain. */
  readonly nodeDomains: DomainCounter;
  readonly namespaceLabels: NamespaceLabels;
  /** Selects the pods that belong to the same services and controller as this pod. */
  siblingSelector(pod: Pod): LabelSelector | undefined;
  readonly storage: StorageView;
  readonly devices: DeviceView;
  readonly nominations: Nominations;
  readonly budgets: DisruptionBudgets;
  readonly images: ImageSpread;
}

/** Volume claims and everything that they can be bound to. */
export interface StorageView {
  claim(namespace: string | undefined, name: string): Stored<PersistentVolumeClaim> | undefined;
  volume(name: string): PersistentVolume | undefined;
  volumes(): readonly PersistentVolume[];
  storageClass(name: string | undefined): StorageClass | undefined;
  csiDriver(name: string): CSIDriver | undefined;
  /** The storage drivers on a node, with their limits. */
  csiNode(nodeName: string): CSINode | undefined;
  /**
   * Drivers of the volumes that are attached to a node. The key consists of driver and volume
   * handle.
   */
  attachments(nodeName: string): ReadonlyMap<string, string>;
}

export const NO_STORAGE: StorageView = {
  claim: () => undefined,
  volume: () => undefined,
  volumes: () => [],
  storageClass: () => undefined,
  csiDriver: () => undefined,
  csiNode: () => undefined,
  attachments: () => new Map(),
};

/** Resource claims and the devices that drivers offer. */
export interface DeviceView {
  claim(namespace: string | undefined, name: string): Stored<ResourceClaim> | undefined;
  /** Whether the claim has devices that are not written to its status yet. */
  isBeingAllocated(uid: string): boolean;
  deviceClass(name: string): DeviceClass | undefined;
  classes(): readonly Stored<DeviceClass>[];
  slices(): readonly ResourceSlice[];
  taintRules(): readonly DeviceTaintRule[];
  /** Keys of all devices that are allocated or about to be. */
  taken(): ReadonlySet<string>;
}

export const NO_DEVICES: DeviceView = {
  claim: () => undefined,
  isBeingAllocated: () => false,
  deviceClass: () => undefined,
  classes: () => [],
  slices: () => [],
  taintRules: () => [],
  taken: () => new Set(),
};
