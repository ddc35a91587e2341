/**
 * Plans the next step of a stateful set, as a pure function of the observed state
 * (kube-controller-manager's pkg/controller/statefulset).
 *
 * ST1 Unless pods are managed in parallel, only one change happens at a time. A pod is created when all
 *     pods with lower ordinals are available. A pod is deleted when all remaining pods are available.
 * ST2 An update starts with the highest ordinal, and does not change pods below the partition.
 *
 * Therefore an update to a template whose pods never become ready stops after the first pod. A corrected
 * template does not continue the update: somebody must delete that pod, as Kubernetes documents it
 * ("forced rollback"). Exception: an add-on may know that a pod has ended for good. The update then
 * does not wait for it.
 */
import type { Stored } from "@sagong/api";
import type { ControllerRevision, StatefulSet, StatefulSetStatus } from "@sagong/api/gen/apps-v1";
import type { Pod } from "@sagong/api/gen/core-v1";
import { resolvePercent } from "@sagong/api/meta";
import {
  type AvailabilityOptions,
  hasEnded,
  isAvailable,
  isReady,
  nextAvailableAtMs,
} from "@sagong/api/types";
import { isBeingDeleted } from "@sagong/client/controller";
import type { ControllerAddOns } from "../add-ons.ts";
import { firstOrdinalOf, hasIdentity, ordinalOf, revisionOf } from "./identity.ts";

export interface StatefulSetObservation {
  readonly set: StatefulSet;
  /** All pods that the set owns, in any state. */
  readonly pods: readonly Stored<Pod>[];
  readonly updatesUnready?: ControllerAddOns["updatesUnready"];
  /** Revision of the pods that the update has not reached yet. */
  readonly current: Stored<ControllerRevision>;
  /** Revision of the current template. */
  readonly update: Stored<ControllerRevision>;
  readonly nowMs: number;
}

export interface NumberedPod {
  readonly ordinal: number;
  readonly revision: Stored<ControllerRevision>;
}

export interface StatefulSetChange {
  readonly create: readonly NumberedPod[];
  readonly remove: readonly Stored<Pod>[];
}

export interface StatefulSetRepairs {
  /** Pods that get the labels of their identity back. */
  readonly relabel: readonly Replica[];
  /** Pods that wait, perhaps for a claim that somebody has deleted. */
  readonly pending: readonly Replica[];
}

export interface StatefulSetPlan extends StatefulSetChange, StatefulSetRepairs {
  readonly status: StatefulSetStatus;
  /** Time at which to plan again, unless something changes earlier. */
  readonly wakeAtMs: number | undefined;
}

/** Maximum number of pods that are created in parallel (kube-controller-manager's limit). */
const MAX_AT_ONCE = 500;
const NO_CHANGE: StatefulSetChange = { create: [], remove: [] };

export function planStatefulSet(observation: StatefulSetObservation): StatefulSetPlan {
  const { set, pods, nowMs } = observation;
  const availability = { minReadyMs: (set.spec?.minReadySeconds ?? 0) * 1000, nowMs };
  const members = replicasOf(observation, availability);
  const isParallel = set.spec?.podManagementPolicy === "Parallel";
  const change = isParallel ? planParallel(members) : planOrderedReady(members);
  return {
    ...change,
    ...planRepairs(members, isParallel),
    status: statusOf(observation, availability),
    wakeAtMs: nextAvailableAtMs(pods, availability),
  };
}

interface Replica {
  readonly ordinal: number;
  readonly pod: Stored<Pod>;
  /** Whether the pod is available and not terminating. Other pods wait for this. */
  readonly isWell: boolean;
}

interface Replicas {
  readonly observation: StatefulSetObservation;
  readonly first: number;
  /** First ordinal after the last pod. */
  readonly end: number;
  readonly byOrdinal: ReadonlyMap<number, Replica>;
  /** Pods whose ordinals the set no longer has, highest first. */
  readonly surplus: readonly Replica[];
}

function replicasOf(
  observation: StatefulSetObservation,
  availability: AvailabilityOptions,
): Replicas {
  const { set, pods } = observation;
  const first = firstOrdinalOf(set);
  const end = first + (set.spec?.replicas ?? 1);
  const all = pods.flatMap((pod): Replica[] => {
    const ordinal = ordinalOf(set, pod);
    const isWell = !isBeingDeleted(pod) && isAvailable(pod, availability);
    return ordinal === undefined ? [] : [{ ordinal, pod, isWell }];
  });
  const sorted = all.toSorted((a, b) => b.ordinal - a.ordinal);
  const isPresent = ({ ordinal }: Replica): boolean => ordinal >= first && ordinal < end;
  return {
    observation,
    first,
    end,
    byOrdinal: new Map(sorted.filter(isPresent).map((one) => [one.ordinal, one])),
    surplus: sorted.filter((one) => !isPresent(one)),
  };
}

function planOrderedReady(members: Replicas): StatefulSetChange {
  const { first, end, byOrdinal, surplus } = members;
  for (let ordinal = first; ordinal < end; ordinal++) {
    const member = byOrdinal.get(ordinal);
    if (!member) return { create: [podForOrdinal(members, ordinal)], remove: [] };
    if (hasEnded(member.pod)) return { create: [], remove: nonTerminatingPods([member]) };
    if (!member.isWell && members.observation.updatesUnready?.(member.pod))
      return {
        create: [],
        remove: selectPodsToUpdate(members).filter((pod) => pod === member.pod),
      };
    if (!member.isWell) return NO_CHANGE;
  }
  const [last] = surplus;
  if (!last) return { create: [], remove: selectPodsToUpdate(members) };
  // An unavailable pod may be deleted if it is the lowest of the unavailable surplus pods, because
  // then no other pod waits for it.
  const mayGo = last.isWell || surplus.findLast(({ isWell }) => !isWell) === last;
  return { create: [], remove: mayGo ? nonTerminatingPods([last]) : [] };
}

function planParallel(members: Replicas): StatefulSetChange {
  const { first, end, byOrdinal, surplus } = members;
  const create: NumberedPod[] = [];
  for (let ordinal = first; ordinal < end && create.length < MAX_AT_ONCE; ordinal++) {
    if (!byOrdinal.has(ordinal)) create.push(podForOrdinal(members, ordinal));
  }
  const ended = [...byOrdinal.values()].filter(({ pod }) => hasEnded(pod));
  const remove = new Set([
    ...nonTerminatingPods([...ended, ...surplus]),
    ...selectPodsToUpdate(members),
  ]);
  return { create, remove: [...remove].slice(0, MAX_AT_ONCE) };
}

/** An ordered set looks no further than its first pod that is missing or unavailable. */
function planRepairs({ first, byOrdinal }: Replicas, isParallel: boolean): StatefulSetRepairs {
  let blocking = isParallel ? Number.POSITIVE_INFINITY : first;
  while (byOrdinal.get(blocking)?.isWell) blocking++;
  const live = [...byOrdinal.values()].filter(({ pod }) => !isBeingDeleted(pod) && !hasEnded(pod));
  return {
    relabel: live.filter(({ ordinal, pod }) => ordinal < blocking && !hasIdentity(pod)),
    pending: live.filter(
      ({ ordinal, pod }) => ordinal <= blocking && pod.status?.phase === "Pending",
    ),
  };
}

function nonTerminatingPods(members: readonly Replica[]): readonly Stored<Pod>[] {
  return members.map(({ pod }) => pod).filter((pod) => !isBeingDeleted(pod));
}

/**
 * The pod to create for an ordinal. Pods below the partition get the old revision, even during an
 * update.
 */
function podForOrdinal({ observation, first }: Replicas, ordinal: number): NumberedPod {
  const { set, current, update } = observation;
  const { partition = 0 } = set.spec?.updateStrategy?.rollingUpdate ?? {};
  return { ordinal, revision: ordinal < first + partition ? current : update };
}

/** The pods that the update replaces next. */
function selectPodsToUpdate({
  observation,
  first,
  end,
  byOrdinal,
}: Replicas): readonly Stored<Pod>[] {
  const { set, update } = observation;
  const { type, rollingUpdate } = set.spec?.updateStrategy ?? {};
  if (type === "OnDelete") return [];
  const from = first + (rollingUpdate?.partition ?? 0);
  const isOld = ({ pod }: Replica): boolean => revisionOf(pod) !== update.metadata.name;
  const count = end - first;
  const most = Math.max(1, resolvePercent(rollingUpdate?.maxUnavailable ?? 1, count, "down"));
  const all = [...byOrdinal.values()];
  const budget = most - (count - all.filter(({ isWell }) => isWell).length);
  const old = all.filter((one) => one.ordinal >= from && isOld(one));
  // Replacing an unavailable pod costs no availability, and may repair it.
  return nonTerminatingPods([
    ...old.filter(({ isWell }) => !isWell),
    ...old.filter(({ isWell }) => isWell).slice(0, Math.max(0, budget)),
  ]);
}

function statusOf(
  { set, pods, current, update }: StatefulSetObservation,
  availability: AvailabilityOptions,
): StatefulSetStatus {
  const [before, after] = [current.metadata.name, update.metadata.name];
  const lasting = pods.filter((pod) => !isBeingDeleted(pod));
  const readyReplicas = pods.filter(isReady).length;
  const updatedReplicas = lasting.filter((pod) => revisionOf(pod) === after).length;
  const wanted = set.spec?.replicas ?? 1;
  const isComplete = [updatedReplicas, readyReplicas, pods.length].every(
    (count) => count === wanted,
  );
  const counts = {
    readyReplicas,
    currentReplicas: isComplete
      ? updatedReplicas
      : lasting.filter((pod) => revisionOf(pod) === before).length,
    updatedReplicas,
  };
  return {
    replicas: pods.length,
    availableReplicas: pods.filter((pod) => isAvailable(pod, availability)).length,
    ...Object.fromEntries(Object.entries(counts).filter(([, count]) => count > 0)),
    currentRevision: isComplete ? after : before,
    updateRevision: after,
    collisionCount: set.status?.collisionCount ?? 0,
    observedGeneration: set.metadata.generation,
  };
}
