/**
 * Changes in the cluster that may make a waiting pod schedulable (the subset of kube-scheduler's
 * ClusterEvents that our plugins need). Heartbeats are not included. Pure.
 */
import type { Stored } from "@sagong/api";
import { writeJson } from "@sagong/api/codec";
import type { Node, PersistentVolumeClaim, Pod } from "@sagong/api/gen/core-v1";
import type { NamespaceLabels } from "./affinity-term.ts";
import { LOST_CLAIMS } from "@sagong/api/types";
import type { CandidateNode } from "./plugin.ts";
import type { PodInfo } from "./pod-info.ts";

export type ClusterEvent =
  | "node-added"
  | "node-allocatable"
  /** The node's agent declares other features, for example after an upgrade. */
  | "node-features"
  | "node-labels"
  | "node-taints"
  | "node-unschedulable"
  /** A node was removed. With one domain fewer, a pod may satisfy its spread constraints. */
  | "node-removed"
  | "pod-added"
  /** The labels of an assigned pod changed. */
  | "pod-labels"
  /** A pod left its node, or lowered its requests. */
  | "pod-removed"
  /** A claim, a volume or a storage class changed. */
  | "storage-changed"
  /** A resource claim, a device class or a driver's device list changed. */
  | "devices-changed";

/**
 * An event and the objects that it concerns, if they are known. Plugins use these objects to decide
 * which pods the event may help.
 */
export interface ClusterChange {
  readonly event: ClusterEvent;
  /**
   * The node after the change. For a pod change, this is the pod's node. Undefined if the node is
   * gone.
   */
  readonly node?: CandidateNode | undefined;
  /** The node before the change. Undefined if the node is new or did not change. */
  readonly nodeBefore?: Node | undefined;
  /** Returns the nominated pods for which the given pod must leave room on the node. */
  readonly waiting?: ((pod: PodInfo) => readonly PodInfo[]) | undefined;
  /** The pod that was added, changed or removed. */
  readonly pod?: PodInfo | undefined;
  readonly podBefore?: PodInfo | undefined;
  readonly claim?: Stored<PersistentVolumeClaim> | undefined;
  readonly namespaceLabels?: NamespaceLabels | undefined;
}

/** Lists the events in a node change that may help a waiting pod. */
export function nodeEvents(now: Node | undefined, before: Node | undefined): ClusterEvent[] {
  if (!now) return ["node-removed"];
  if (!before || before.metadata.uid !== now.metadata.uid) return ["node-added"];
  const events: ClusterEvent[] = [];
  if (differs(now.status?.allocatable, before.status?.allocatable)) events.push("node-allocatable");
  if (differs(now.status?.declaredFeatures, before.status?.declaredFeatures))
    events.push("node-features");
  if (differs(now.metadata.labels, before.metadata.labels)) events.push("node-labels");
  if (now.metadata.annotations?.[LOST_CLAIMS] !== before.metadata.annotations?.[LOST_CLAIMS])
    events.push("storage-changed");
  if (differs(now.spec?.taints, before.spec?.taints)) events.push("node-taints");
  const [isClosed, wasClosed] = [now, before].map(({ spec }) => spec?.unschedulable === true);
  if (isClosed !== wasClosed) events.push("node-unschedulable");
  return events;
}

/** Lists the events in a change to an assigned pod that may help other pods. */
export function assignedPodEvents(now: Pod, before: Pod | undefined): ClusterEvent[] {
  if (!before?.spec?.nodeName) return ["pod-added"];
  const events: ClusterEvent[] = [];
  if (differs(now.metadata.labels, before.metadata.labels)) events.push("pod-labels");
  // A new generation means that the pod's requests may have changed, and they may now be smaller.
  if (now.metadata.generation !== before.metadata.generation) events.push("pod-removed");
  return events;
}

/**
 * Compares the JSON text. The same writer always produces the same field order. A false difference
 * only costs one more scheduling attempt.
 */
function differs(left: unknown, right: unknown): boolean {
  return writeJson(left) !== writeJson(right);
}
