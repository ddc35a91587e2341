/**
 * Counts the succeeded and failed pods of a job. Each pod is counted exactly once, even after a
 * crash of any component (KEP-2307).
 *
 * T1 The UID of a finished pod is added to `uncountedTerminatedPods` (or its index to
 *    `completedIndexes`) before its finalizer is removed.
 * T2 After the finalizer is removed, the UID is dropped from that list, and `succeeded` or `failed`
 *    is increased.
 *
 * Therefore only a pod that has the finalizer and is not in the list is new. A late informer shows the
 * finalizer for longer; the pod is then counted later, but not twice. Pure.
 */
import type { Stored } from "@sagong/api";
import type { Job } from "@sagong/api/gen/batch-v1";
import type { Pod } from "@sagong/api/gen/core-v1";
import { countsAsFailure, matchPodFailurePolicy } from "./failure-policy.ts";
import { countOf, type Indexes, parseIndexes, union } from "./indexes.ts";
import {
  countAnnotation,
  hasFailed,
  hasSucceeded,
  INDEX_FAILURES,
  indexesIn,
  isIndexed,
  isTracked,
  hasValidIndex,
} from "./job-pod.ts";

export interface PodCounts {
  /** Pods with the job finalizer. */
  readonly held: readonly Stored<Pod>[];
  /** Finished, valid pods with the finalizer whose UIDs are not in the list yet. */
  readonly fresh: { readonly succeeded: readonly Pod[]; readonly failed: readonly Pod[] };
  /** UIDs in the list whose pods still have the finalizer. */
  readonly named: { readonly succeeded: readonly string[]; readonly failed: readonly string[] };
  /** Numbers for the status, including pods that were in the list and have lost their finalizer. */
  readonly counted: { readonly succeeded: number; readonly failed: number };
  /** Total numbers, which are compared with the job's limits. */
  readonly succeeded: number;
  readonly failed: number;
  readonly succeededIndexes: Indexes;
  /** Failed indexes. Undefined without backoffLimitPerIndex. */
  readonly failedIndexes: Indexes | undefined;
}

export function countPods(job: Job, pods: readonly Stored<Pod>[]): PodCounts {
  const { spec, status = {} } = job;
  const { succeeded: goodUids = [], failed: badUids = [] } = status.uncountedTerminatedPods ?? {};
  const held = pods.filter(isTracked);
  const heldUids = new Set(held.map(({ metadata }) => metadata.uid));
  const named = {
    succeeded: goodUids.filter((uid) => heldUids.has(uid)),
    failed: badUids.filter((uid) => heldUids.has(uid)),
  };
  const known = new Set([...goodUids, ...badUids]);
  const unnamed = held.filter((pod) => !known.has(pod.metadata.uid) && hasValidIndex(pod, job));
  const fresh = {
    succeeded: unnamed.filter(hasSucceeded),
    failed: unnamed.filter((pod) => hasFailed(pod, job)),
  };
  const failed = (status.failed ?? 0) + badUids.length;
  const succeeded = (status.succeeded ?? 0) + goodUids.length;
  const completions = spec?.completions ?? 0;
  const succeededIndexes = isIndexed(job)
    ? union(
        parseIndexes(status.completedIndexes ?? "", completions),
        indexesIn(job, fresh.succeeded),
      )
    : [];
  const indexes = countOf(succeededIndexes);
  return {
    held,
    fresh,
    named,
    counted: {
      succeeded: isIndexed(job) ? indexes : succeeded - named.succeeded.length,
      failed: failed - named.failed.length,
    },
    succeeded: isIndexed(job) ? indexes : succeeded + fresh.succeeded.length,
    failed: failed + fresh.failed.filter((pod) => countsAsFailure(job, pod)).length,
    succeededIndexes,
    failedIndexes:
      spec?.backoffLimitPerIndex === undefined
        ? undefined
        : union(
            parseIndexes(status.failedIndexes ?? "", completions),
            indexesIn(
              job,
              unnamed.filter((pod) => failsIndex(job, pod)),
            ),
          ),
  };
}

/** Whether the failure of this pod makes its whole index fail. */
function failsIndex(job: Job, pod: Pod): boolean {
  if (!hasFailed(pod, job)) return false;
  const action = matchPodFailurePolicy(job, pod)?.action;
  if (action === "FailIndex") return true;
  const limit = job.spec?.backoffLimitPerIndex ?? 0;
  return action !== "Ignore" && countAnnotation(pod, INDEX_FAILURES) >= limit;
}
