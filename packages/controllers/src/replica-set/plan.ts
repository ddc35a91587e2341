/** Calculates how many pods a replica set creates or deletes, and its status. Pure. */
import type { KubeObject, Stored } from "@sagong/api";
import type { ReplicaSetCondition, ReplicaSetStatus } from "@sagong/api/gen/apps-v1";
import type { Pod, PodTemplateSpec } from "@sagong/api/gen/core-v1";
import { timeText } from "@sagong/api/meta";
import {
  type AvailabilityOptions,
  isActive,
  isAvailable,
  isReady,
  nextAvailableAtMs,
} from "@sagong/api/types";
import { sortForDeletion } from "./deletion-order.ts";

/** Common fields of replica sets and replication controllers. Only their selectors differ. */
export interface ReplicatedWorkload extends KubeObject {
  readonly spec?:
    | {
        readonly replicas?: number | undefined;
        readonly minReadySeconds?: number | undefined;
        readonly template?: PodTemplateSpec | undefined;
      }
    | undefined;
  readonly status?: ReplicaSetStatus | undefined;
}

export interface ReplicaSetObservation {
  readonly replicaSet: ReplicatedWorkload;
  /** The pods that the replica set owns. */
  readonly pods: readonly Stored<Pod>[];
  /**
   * Number of the replica set's terminating pods. Undefined if this kind's status has no such
   * field.
   */
  readonly terminating: number | undefined;
  /** Active pods of this replica set and of its owner's other replica sets. */
  readonly related: () => readonly Pod[];
  readonly nowMs: number;
}

export interface ReplicaSetPlan {
  readonly create: number;
  readonly remove: readonly Stored<Pod>[];
  readonly status: ReplicaSetStatus;
  /** Time at which the next ready pod becomes available. Undefined if none is waiting. */
  readonly wakeAtMs: number | undefined;
}

/** A failure while carrying out the plan, for the status. */
export interface ReplicaSetFailure {
  readonly reason: "FailedCreate" | "FailedDelete";
  readonly message: string;
}

/**
 * Maximum number of pods that are created or deleted in one step (kube-controller-manager's burst
 * limit).
 */
const MAX_AT_ONCE = 500;

export function planReplicaSet(observation: ReplicaSetObservation): ReplicaSetPlan {
  const { replicaSet, pods, related, terminating, nowMs } = observation;
  const active = pods.filter(isActive);
  const difference = active.length - (replicaSet.spec?.replicas ?? 1);
  const going = replicaSet.metadata.deletionTimestamp !== undefined;
  const surplus = going ? 0 : Math.min(Math.max(0, difference), MAX_AT_ONCE);
  const minReadyMs = (replicaSet.spec?.minReadySeconds ?? 0) * 1000;
  return {
    create: going ? 0 : Math.min(Math.max(0, -difference), MAX_AT_ONCE),
    remove:
      surplus === 0
        ? []
        : sortForDeletion(active, { related: related(), nowMs, minReadyMs }).slice(0, surplus),
    status: {
      ...statusOf(replicaSet, active, { minReadyMs, nowMs }),
      terminatingReplicas: terminating,
    },
    wakeAtMs: nextAvailableAtMs(active, { minReadyMs, nowMs }),
  };
}

/** Adds the failure condition to the status, or removes it if there is no failure any more. */
export function withFailure(
  { replicaSet, nowMs }: Pick<ReplicaSetObservation, "replicaSet" | "nowMs">,
  status: ReplicaSetStatus,
  failure: ReplicaSetFailure | undefined,
): ReplicaSetStatus {
  const before = replicaSet.status?.conditions ?? [];
  const others = before.filter(({ type }) => type !== "ReplicaFailure");
  const known = before.find(({ type }) => type === "ReplicaFailure");
  const now: ReplicaSetCondition | undefined = failure && {
    type: "ReplicaFailure",
    status: "True",
    ...failure,
    lastTransitionTime: timeText(nowMs),
  };
  const conditions = now ? [...others, known ?? now] : others;
  return conditions.length === 0 ? status : { ...status, conditions };
}

function statusOf(
  replicaSet: ReplicatedWorkload,
  active: readonly Pod[],
  availability: AvailabilityOptions,
): ReplicaSetStatus {
  const labels = Object.entries(replicaSet.spec?.template?.metadata?.labels ?? {});
  const counts = {
    fullyLabeledReplicas: active.filter(({ metadata }) =>
      labels.every(([key, value]) => metadata.labels?.[key] === value),
    ).length,
    readyReplicas: active.filter(isReady).length,
    availableReplicas: active.filter((pod) => isAvailable(pod, availability)).length,
  };
  return {
    replicas: active.length,
    ...Object.fromEntries(Object.entries(counts).filter(([, count]) => count > 0)),
    observedGeneration: replicaSet.metadata.generation,
  };
}
