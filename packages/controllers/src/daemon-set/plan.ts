/**
 * Plans the next step of a daemon set, as a pure function of the observed state
 * (kube-controller-manager's pkg/controller/daemon). First every node gets the pods that it should
 * have. Then the pods are updated to the current template. placement.ts selects the nodes,
 * rolling-update.ts the steps of an update.
 */
import type { Stored } from "@sagong/api";
import type { DaemonSet, DaemonSetStatus } from "@sagong/api/gen/apps-v1";
import type { Node, Pod } from "@sagong/api/gen/core-v1";
import {
  type AvailabilityOptions,
  hasEnded,
  isAvailable,
  isReady,
  nextAvailableAtMs,
} from "@sagong/api/types";
import { isBeingDeleted } from "@sagong/client/controller";
import { isUpdated, type NodePods, podsByNode } from "./node-pods.ts";
import { nodeNameOf, placementOf } from "./placement.ts";
import {
  type DaemonChange,
  maxSurgeOf,
  NO_CHANGE,
  planRolloutStep,
  type Rollout,
} from "./rolling-update.ts";

export interface DaemonSetObservation {
  readonly daemonSet: DaemonSet;
  readonly nodes: readonly Node[];
  /** The daemon set's pods, except those that have both terminated and been marked for deletion. */
  readonly pods: readonly Stored<Pod>[];
  /** Revision hash of the current template. */
  readonly hash: string;
  readonly nowMs: number;
  /** Time until the node's failed pod may be replaced. */
  readonly failureWaitMs: (nodeName: string) => number;
}

export interface DaemonSetPlan extends DaemonChange {
  readonly status: DaemonSetStatus;
  /** Time at which to plan again, unless something changes earlier. */
  readonly wakeAtMs: number | undefined;
}

/**
 * Maximum number of pods that are created or deleted in one step (kube-controller-manager's burst
 * limit).
 */
const MAX_AT_ONCE = 250;

export function planDaemonSet(observation: DaemonSetObservation): DaemonSetPlan {
  const { daemonSet, hash, pods, nowMs, failureWaitMs } = observation;
  const availability = { minReadyMs: (daemonSet.spec?.minReadySeconds ?? 0) * 1000, nowMs };
  const nodes = podsByNode(observation.nodes, pods, placementOf(daemonSet));
  const rollout = { hash, availability };
  const kept = planPodsForNodes(observation, nodes, rollout);
  const isKept = kept.create.length + kept.remove.length === 0;
  const { create, remove } = isKept ? planRolloutStep(daemonSet, nodes, rollout) : kept;
  const failing = nodes.filter((node) => node.pods.some(isFailed));
  const waits = failing.map(({ name }) => failureWaitMs(name)).filter((waitMs) => waitMs > 0);
  const wakes = [nextAvailableAtMs(pods, availability), ...waits.map((waitMs) => nowMs + waitMs)];
  const times = wakes.filter((atMs) => atMs !== undefined);
  return {
    create: create.slice(0, MAX_AT_ONCE),
    remove: remove.slice(0, MAX_AT_ONCE),
    status: statusOf(daemonSet, nodes, rollout),
    wakeAtMs: times.length === 0 ? undefined : Math.min(...times),
  };
}

function planPodsForNodes(
  { daemonSet, pods, nodes: present, failureWaitMs }: DaemonSetObservation,
  nodes: readonly NodePods[],
  rollout: Rollout,
): DaemonChange {
  const maySurge = maxSurgeOf(daemonSet, 1) > 0;
  const changes = nodes.map((node) => {
    const keep = maySurge ? keepNewest : keepOldest;
    return planPodsForNode(node, { mustWait: failureWaitMs(node.name) > 0, keep, rollout });
  });
  // Pods that are pinned to a deleted node would stay pending forever.
  const names = new Set(present.map(({ metadata }) => metadata.name));
  const lost = pods.filter((pod) => {
    const nodeName = pod.spec?.nodeName ? undefined : nodeNameOf(pod);
    return nodeName !== undefined && !names.has(nodeName) && !isBeingDeleted(pod);
  });
  return {
    create: changes.flatMap(({ create }) => create),
    remove: [...changes.flatMap(({ remove }) => remove), ...lost],
  };
}

/** Selects the surplus pods among a node's running pods. `running` is sorted oldest first. */
type SurplusSelector = (
  running: readonly Stored<Pod>[],
  rollout: Rollout,
) => readonly Stored<Pod>[];

function planPodsForNode(
  { name, pods, shouldRun, mayStay }: NodePods,
  {
    mustWait,
    keep,
    rollout,
  }: { readonly mustWait: boolean; readonly keep: SurplusSelector; readonly rollout: Rollout },
): DaemonChange {
  const staying = pods.filter((pod) => !isBeingDeleted(pod));
  if (!mayStay) return { create: [], remove: staying };
  if (pods.length === 0) return shouldRun ? { create: [name], remove: [] } : NO_CHANGE;
  const ended = staying.filter(hasEnded).filter((pod) => !isFailed(pod) || !mustWait);
  const running = staying.filter((pod) => !hasEnded(pod));
  // With a surge, the next pod may start while the last one is still terminating.
  const isBare = keep === keepNewest && staying.length === 0 && shouldRun;
  return { create: isBare ? [name] : [], remove: [...ended, ...keep(running, rollout)] };
}

const keepOldest: SurplusSelector = (running) => running.slice(1);

/** Keeps one pod of the current template, and one old pod for as long as it is needed. */
const keepNewest: SurplusSelector = (running, { hash, availability }) => {
  const [fresh, ...moreFresh] = running.filter((pod) => isUpdated(pod, hash));
  const [old, ...moreOld] = running.filter((pod) => !isUpdated(pod, hash));
  const isReplaced = fresh && old && (!isReady(old) || isAvailable(fresh, availability));
  return [...moreFresh, ...moreOld, ...(isReplaced ? [old] : [])];
};

export function isFailed({ status }: Pod): boolean {
  return status?.phase === "Failed";
}

function statusOf(
  { metadata, status }: DaemonSet,
  nodes: readonly NodePods[],
  { hash, availability }: { readonly hash: string; readonly availability: AvailabilityOptions },
): DaemonSetStatus {
  const wanted = nodes.filter(({ shouldRun }) => shouldRun);
  const first = wanted.flatMap(({ pods }) => pods.slice(0, 1));
  const numberAvailable = first.filter((pod) => isAvailable(pod, availability)).length;
  const counts = {
    numberAvailable,
    numberUnavailable: wanted.length - numberAvailable,
    updatedNumberScheduled: first.filter((pod) => isUpdated(pod, hash)).length,
  };
  return {
    ...(status?.collisionCount === undefined ? {} : { collisionCount: status.collisionCount }),
    currentNumberScheduled: first.length,
    desiredNumberScheduled: wanted.length,
    numberMisscheduled: nodes.filter(({ shouldRun, pods }) => !shouldRun && pods.length > 0).length,
    numberReady: first.filter(isReady).length,
    ...Object.fromEntries(Object.entries(counts).filter(([, count]) => count > 0)),
    observedGeneration: metadata.generation,
  };
}
