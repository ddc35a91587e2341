/**
 * Calculates a deployment's status from its replica sets, and the time at which the status must be
 * checked again. Pure.
 */
import type {
  Deployment,
  DeploymentCondition,
  DeploymentStatus,
  ReplicaSet,
} from "@sagong/api/gen/apps-v1";
import { timeText } from "@sagong/api/meta";
import {
  availableOf,
  podsOf,
  type ReplicaSets,
  resolveFenceposts,
  sizeOf,
  sum,
  wantedOf,
} from "./replica-set-sizes.ts";

export interface StatusInput extends ReplicaSets {
  /** Name of the replica set that is being created now. */
  readonly creating: string | undefined;
  readonly nowMs: number;
}

export interface StatusResult {
  readonly status: DeploymentStatus;
  /**
   * Whether all replicas have the current template and are available, and no old replicas are left.
   */
  readonly isComplete: boolean;
  /** Time at which a rollout without progress times out. */
  readonly deadlineMs: number | undefined;
}

interface Counts {
  readonly replicas: number;
  readonly updatedReplicas: number;
  readonly readyReplicas: number;
  readonly availableReplicas: number;
}

/** Value of progressDeadlineSeconds that means "no deadline" in apps/v1. */
const NO_DEADLINE = 2 ** 31 - 1;

export function calculateStatus(deployment: Deployment, input: StatusInput): StatusResult {
  const { fresh, old, nowMs } = input;
  const all = fresh ? [...old, fresh] : [...old];
  const counts: Counts = {
    replicas: sum(all, podsOf),
    updatedReplicas: fresh ? podsOf(fresh) : 0,
    readyReplicas: sum(all, (replicaSet) => replicaSet.status?.readyReplicas ?? 0),
    availableReplicas: sum(all, availableOf),
  };
  const wanted = wantedOf(deployment);
  const isComplete =
    counts.updatedReplicas === wanted &&
    counts.replicas === wanted &&
    counts.availableReplicas === wanted;
  const unavailableReplicas = Math.max(0, sum(all, sizeOf) - counts.availableReplicas);
  const progress = progressingCondition(deployment, { ...input, counts, isComplete });
  const conditions = [
    availableCondition(deployment, counts, nowMs),
    ...(progress ? [progress] : []),
    ...replicaFailure(deployment, all.toReversed(), nowMs),
  ];
  const status = {
    observedGeneration: deployment.metadata.generation,
    ...Object.fromEntries(
      Object.entries({ ...counts, unavailableReplicas }).filter(([, count]) => count > 0),
    ),
    ...terminatingReplicas(all),
    conditions,
    ...(deployment.status?.collisionCount === undefined
      ? {}
      : { collisionCount: deployment.status.collisionCount }),
  };
  return { status, isComplete, deadlineMs: deadlineAt(deployment, progress) };
}

/**
 * Terminating replicas of all replica sets. Omitted if a replica set's status lacks the count,
 * because the controller of another version may not write it.
 */
function terminatingReplicas(
  replicaSets: readonly ReplicaSet[],
): Pick<DeploymentStatus, "terminatingReplicas"> {
  const seen = replicaSets.filter(({ status }) => status?.observedGeneration);
  if (seen.some(({ status }) => status?.terminatingReplicas === undefined)) return {};
  return { terminatingReplicas: sum(seen, ({ status }) => status?.terminatingReplicas ?? 0) };
}

function availableCondition(
  deployment: Deployment,
  counts: Counts,
  nowMs: number,
): DeploymentCondition {
  const least = wantedOf(deployment) - resolveFenceposts(deployment).maxUnavailable;
  const now =
    counts.availableReplicas >= least
      ? {
          status: "True",
          reason: "MinimumReplicasAvailable",
          message: "Deployment has minimum availability.",
        }
      : {
          status: "False",
          reason: "MinimumReplicasUnavailable",
          message: "Deployment does not have minimum availability.",
        };
  return condition("Available", now, { before: conditionOf(deployment, "Available"), nowMs });
}

interface ProgressInput extends StatusInput {
  readonly counts: Counts;
  readonly isComplete: boolean;
}

const COMPLETE = "NewReplicaSetAvailable";
const TIMED_OUT = "ProgressDeadlineExceeded";
const PAUSED = "DeploymentPaused";

function progressingCondition(
  deployment: Deployment,
  input: ProgressInput,
): DeploymentCondition | undefined {
  const { creating, fresh, counts, isComplete, nowMs } = input;
  if (deadlineMsOf(deployment) === undefined) return undefined;
  const before = conditionOf(deployment, "Progressing");
  const make = (status: string, reason: string, message: string): DeploymentCondition =>
    condition("Progressing", { status, reason, message }, { before, nowMs });
  if (deployment.spec?.paused) {
    if (before?.reason === TIMED_OUT) return before;
    return make("Unknown", PAUSED, "Deployment is paused");
  }
  if (creating !== undefined) {
    return make("True", "NewReplicaSetCreated", `Created new replica set "${creating}"`);
  }
  const name = fresh?.metadata.name;
  const present =
    before?.reason === PAUSED
      ? make("Unknown", "DeploymentResumed", "Deployment is resumed")
      : (before ??
        (fresh && make("True", "FoundNewReplicaSet", `Found new replica set "${name}"`)));
  // A completed rollout stays complete, even if one of its pods is unavailable for a while.
  if (before?.reason === COMPLETE && counts.replicas === counts.updatedReplicas) return before;
  const what =
    name === undefined ? `Deployment "${deployment.metadata.name}"` : `ReplicaSet "${name}"`;
  if (isComplete) return make("True", COMPLETE, `${what} has successfully progressed.`);
  if (hasProgressed(deployment, counts)) {
    const message = `${what} is progressing.`;
    // Unlike other conditions, this one is refreshed whenever the rollout makes progress, because
    // the deadline counts from the last progress.
    const moved = make("True", "ReplicaSetUpdated", message);
    return { ...moved, message, lastUpdateTime: timeText(nowMs) };
  }
  if (present && nowMs > (deadlineAt(deployment, present) ?? Number.POSITIVE_INFINITY)) {
    return make("False", TIMED_OUT, `${what} has timed out progressing.`);
  }
  return present;
}

function hasProgressed({ status }: Deployment, counts: Counts): boolean {
  const before = (of: keyof Counts): number => status?.[of] ?? 0;
  const oldBefore = before("replicas") - before("updatedReplicas");
  return (
    counts.updatedReplicas > before("updatedReplicas") ||
    counts.replicas - counts.updatedReplicas < oldBefore ||
    counts.readyReplicas > before("readyReplicas") ||
    counts.availableReplicas > before("availableReplicas")
  );
}

function deadlineMsOf({ spec }: Deployment): number | undefined {
  const seconds = spec?.progressDeadlineSeconds ?? NO_DEADLINE;
  return seconds === NO_DEADLINE ? undefined : seconds * 1000;
}

/** Time at which a rollout without progress times out. Undefined if no rollout is in progress. */
function deadlineAt(
  deployment: Deployment,
  progress: DeploymentCondition | undefined,
): number | undefined {
  const deadlineMs = deadlineMsOf(deployment);
  const since = progress?.lastUpdateTime;
  if (deadlineMs === undefined || since === undefined || deployment.spec?.paused) return undefined;
  if (progress?.reason === COMPLETE || progress?.reason === TIMED_OUT) return undefined;
  return Date.parse(since) + deadlineMs;
}

/** The newest replica set's failure to create pods, if there is any. */
function replicaFailure(
  deployment: Deployment,
  newestFirst: readonly ReplicaSet[],
  nowMs: number,
): DeploymentCondition[] {
  for (const { status } of newestFirst) {
    const failure = status?.conditions?.find(({ type }) => type === "ReplicaFailure");
    if (failure?.status !== "True") continue;
    const { reason = "", message = "" } = failure;
    const before = conditionOf(deployment, "ReplicaFailure");
    return [condition("ReplicaFailure", { status: "True", reason, message }, { before, nowMs })];
  }
  return [];
}

function conditionOf({ status }: Deployment, type: string): DeploymentCondition | undefined {
  return status?.conditions?.find((one) => one.type === type);
}

/** Keeps the old condition with its times and message if status and reason are unchanged. */
function condition(
  type: string,
  now: { readonly status: string; readonly reason: string; readonly message: string },
  { before, nowMs }: { readonly before: DeploymentCondition | undefined; readonly nowMs: number },
): DeploymentCondition {
  if (before?.status === now.status && before.reason === now.reason) return before;
  const text = timeText(nowMs);
  return {
    type,
    ...now,
    lastUpdateTime: text,
    lastTransitionTime: before?.status === now.status ? (before.lastTransitionTime ?? text) : text,
  };
}
