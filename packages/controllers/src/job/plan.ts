/**
 * Plans the next step of a job from the observed state: pods to create, delete and release, and the
 * status. Pure.
 *
 * J1 The status is written before a finalizer is removed. Every pod that disappears has therefore been
 *    recorded in the status (see pod-counts.ts).
 * J2 One step decides the end (SuccessCriteriaMet, FailureTarget). A later step reports it (Complete,
 *    Failed), after every pod has ended and is counted.
 */
import type { Stored } from "@sagong/api";
import type { Job, JobStatus } from "@sagong/api/gen/batch-v1";
import type { Pod } from "@sagong/api/gen/core-v1";
import { hasEnded, isActive, isReady, isTerminating } from "@sagong/api/types";
import type { DesiredPod } from "@sagong/client/controller";
import { type Failures, failuresAfter } from "./backoff.ts";
import { conditionsOf, timesOf } from "./conditions.ts";
import { countsAsFailure } from "./failure-policy.ts";
import { indexesText } from "./indexes.ts";
import { hasFailed, hasSucceeded, isIndexed, isTracked, hasValidIndex } from "./job-pod.ts";
import { lastFailures, type PodChanges, managePods } from "./manage-pods.ts";
import { COMPLETED, deadlineMs, type Outcome, outcomeOf } from "./outcome.ts";
import { type PodCounts, countPods } from "./pod-counts.ts";

export interface JobObservation {
  readonly job: Job;
  /** All pods that the job owns, including terminating and finished ones. */
  readonly pods: readonly Stored<Pod>[];
  /**
   * Recent failures. Undefined at the first check, where they are calculated from the existing
   * pods.
   */
  readonly failures: Failures | undefined;
  readonly nowMs: number;
}

export interface JobPlan {
  /** Pods to create. This must happen first, because `status` already counts them. */
  readonly create: readonly DesiredPod[];
  readonly status: JobStatus;
  /** Pods whose finalizer is removed after the status was written. */
  readonly release: readonly Stored<Pod>[];
  /** Pods to delete after the finalizers are removed. */
  readonly remove: readonly Stored<Pod>[];
  readonly failures: Failures;
  /** Time at which to plan again, unless something changes earlier. */
  readonly wakeAtMs: number | undefined;
}

/** Maximum number of pod UIDs in the status. This many take about 20 kB. */
const MAX_NAMED = 500;
const NO_CHANGE: PodChanges = { create: [], drop: [], wakeAtMs: undefined };

export function planJob(observation: JobObservation): JobPlan {
  const { job, pods, nowMs } = observation;
  const tally = countPods(job, pods);
  const failures = failuresAfter(
    observation.failures,
    observation.failures ? tally.fresh : groupEndedPods(job, pods),
  );
  const decided = outcomeOf(job, { pods, tally, nowMs });
  const isGoing = job.metadata.deletionTimestamp !== undefined;
  const staffing =
    decided || isGoing ? NO_CHANGE : managePods(job, { pods, tally, failures, nowMs });
  const active = pods.filter(isActive);
  const remove = decided ? active : staffing.drop;
  const staying = active.filter((pod) => !remove.includes(pod));
  const count = staying.length + staffing.create.length;
  const outcome = decided ?? (count === 0 && isComplete(job, tally) ? COMPLETED : undefined);
  const { named, release } = selectPodsToRelease(observation, tally, outcome);
  const before = job.status ?? {};
  const isOver = tally.held.length === 0 && !pods.some((pod) => !hasEnded(pod));
  const conditions = conditionsOf(job, { outcome, isOver, nowMs });
  const status: JobStatus = {
    ...before,
    ...timesOf(job, conditions, nowMs),
    active: positiveOrUndefined(count),
    ready: staying.filter(isReady).length,
    terminating: pods.filter(isTerminating).length + remove.length,
    succeeded: positiveOrUndefined(tally.counted.succeeded),
    failed: positiveOrUndefined(tally.counted.failed),
    ...(isIndexed(job)
      ? { completedIndexes: indexesText(tally.succeededIndexes) || undefined }
      : {}),
    ...(tally.failedIndexes ? { failedIndexes: indexesText(tally.failedIndexes) } : {}),
    uncountedTerminatedPods: named,
    conditions: conditions.length > 0 ? conditions : undefined,
  };
  const wakes = [staffing.wakeAtMs, outcome ? undefined : deadlineMs({ ...job, status })];
  const wakeAtMs = Math.min(...wakes.map((atMs) => atMs ?? Number.POSITIVE_INFINITY));
  return {
    create: staffing.create,
    status,
    release: [...new Set([...release, ...remove.filter(isTracked)])],
    remove,
    failures,
    wakeAtMs: Number.isFinite(wakeAtMs) ? wakeAtMs : undefined,
  };
}

function groupEndedPods(job: Job, pods: readonly Pod[]): PodCounts["fresh"] {
  return {
    succeeded: pods.filter(hasSucceeded),
    failed: pods.filter((pod) => hasFailed(pod, job)),
  };
}

function isComplete({ spec }: Job, { succeeded }: PodCounts): boolean {
  return spec?.completions === undefined ? succeeded > 0 : succeeded >= spec.completions;
}

/** Selects the pods that no longer need their finalizer, and the UIDs to be counted. */
function selectPodsToRelease(
  { job, pods }: JobObservation,
  tally: PodCounts,
  outcome: Outcome | undefined,
): Pick<JobPlan, "release"> & { readonly named: JobStatus["uncountedTerminatedPods"] } {
  const waiting = new Set(lastFailures(job, { pods, tally }).values());
  const isGoing = job.metadata.deletionTimestamp !== undefined;
  const isFree = (pod: Pod): boolean =>
    isGoing ||
    outcome !== undefined ||
    hasSucceeded(pod) ||
    (hasFailed(pod, job) && !waiting.has(pod));
  // If a job fails, all its unfinished pods count as failed.
  const isFailure = (pod: Pod): boolean => hasFailed(pod, job) || outcome?.isSuccess === false;
  const known = new Set([...tally.named.succeeded, ...tally.named.failed]);
  const isKnown = ({ metadata }: Stored<Pod>): boolean => known.has(metadata.uid);
  const fresh = tally.held.filter((pod) => !isKnown(pod) && isFree(pod));
  const next = fresh.slice(0, Math.max(0, MAX_NAMED - known.size));
  const valid = next.filter((pod) => hasValidIndex(pod, job));
  // Indexed jobs record successful pods by their index, not by UID.
  const succeeded = isIndexed(job) ? [] : uidsOf(valid.filter(hasSucceeded));
  const failed = valid.filter(
    (pod) => !hasSucceeded(pod) && isFailure(pod) && countsAsFailure(job, pod),
  );
  const names = {
    succeeded: [...tally.named.succeeded, ...succeeded],
    failed: [...tally.named.failed, ...uidsOf(failed)],
  };
  return {
    release: [...tally.held.filter(isKnown), ...next],
    named: Object.fromEntries(Object.entries(names).filter(([, uids]) => uids.length > 0)),
  };
}

function uidsOf(pods: readonly Stored<Pod>[]): string[] {
  return pods.map(({ metadata }) => metadata.uid);
}

function positiveOrUndefined(count: number): number | undefined {
  return count > 0 ? count : undefined;
}
