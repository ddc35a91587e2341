/**
 * Changes in the cluster that may make a waiting pod schedulable (the subset of kube-scheduler's
 * ClusterEvents that our plugins need). Heartbeats are not included. Pure.
 */
import type { Stored } from "@sagong/api";
import { writeJson } from "@sagong/api/codec";
import type { Node, PersistentVolumeClaim, Pod } from "@sagong/api/gen/core-v1";
import type { NamespaceLabels } from "./affinity-term.js";
import type { CandidateNode } from "./plugin.js";
import type { PodInfo } from "./pod-info.js";

export type ClusterEvent =
  | "node-added"
  | "node-allocatable"
  /** The node's agent declares other features, for example after an upgrade. */
  | "node-features"
  | "node-labels"
  | "node-taints"
  | "node-unschedulable"
  /** A node was removed. With one domain less, a pod may satisfy its spread constraints. */
  | "node-removed"
  | "pod-added"
  /** The labels of a pod with a node changed. */
  | "pod-labels"
  /** A pod left its node, or requests less there. */
  | "pod-removed"
  /** A claim, a volume or a storage class changed. */
  | "storage-changed"
  /** A resource claim, a device class or a driver's offer of devices changed. */
  | "devices-changed";

/**
 * An event with the objects that it concerns, if they are known. Plugins use them to decide which
 * pods it may help.
 */
export interface ClusterChange {
  readonly event: ClusterEvent;
  /** The node after the change. For changes of a pod, the pod's node. Undefined if it is gone. */
  readonly node?: CandidateNode | undefined;
  /** The node before the change. Undefined if the node is new or did not change. */
  readonly nodeBefore?: Node | undefined;
  /** Returns the pods for which another pod must leave room on the node. */
  readonly waiting?: ((pod: PodInfo) => readonly PodInfo[]) | undefined;
  /** The pod that was added, changed or removed. */
  readonly pod?: PodInfo | undefined;
  readonly podBefore?: PodInfo | undefined;
  readonly claim?: Stored<PersistentVolumeClaim> | undefined;
  readonly namespaceLabels?: NamespaceLabels | undefined;
}

/** The events of a node's change that may help a waiting pod. */
export function nodeEvents(now: Node | undefined, before: Node | undefined): ClusterEvent[] {
  if (!now) return ["node-removed"];
  if (!before || before.metadata.uid !== now.metadata.uid) return ["node-added"];
  const events: ClusterEvent[] = [];
  if (differs(now.status?.allocatable, before.status?.allocatable)) events.push("node-allocatable");
  if (differs(now.status?.declaredFeatures, before.status?.declaredFeatures))
    events.push("node-features");
  if (differs(now.metadata.labels, before.metadata.labels)) events.push("node-labels");
  if (differs(now.spec?.taints, before.spec?.taints)) events.push("node-taints");
  const [isClosed, wasClosed] = [now, before].map(({ spec }) => spec?.unschedulable === true);
  if (isClosed !== wasClosed) events.push("node-unschedulable");
  return events;
}

/** The events of an assigned pod's change that may help other pods. */
export function podEvents(now: Pod, before: Pod | undefined): ClusterEvent[] {
  if (!before?.spec?.nodeName) return ["pod-added"];
  const events: ClusterEvent[] = [];
  if (differs(now.metadata.labels, before.metadata.labels)) events.push("pod-labels");
  // A new generation means that the pod's requests may have changed, and they may now be smaller.
  if (now.metadata.generation !== before.metadata.generation) events.push("pod-removed");
  return events;
}

/**
 * Compares by JSON text. The same writer keeps the order of fields. A false difference only costs
 * one more attempt.
 */
function differs(left: unknown, right: unknown): boolean {
  return writeJson(left) !== writeJson(right);
}
