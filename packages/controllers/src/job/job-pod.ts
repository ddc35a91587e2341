/** Information that a job reads from one of its pods. Pure. */
import type { Job } from "@sagong/api/gen/batch-v1";
import type { Pod } from "@sagong/api/gen/core-v1";
import { type Indexes, indexesOf } from "./indexes.ts";

/** Finalizer that keeps a deleted pod until its job has counted it. */
export const TRACKING = "batch.kubernetes.io/job-tracking";
/** Name of both an annotation and a label. */
export const COMPLETION_INDEX = "batch.kubernetes.io/job-completion-index";
/**
 * Annotations that count earlier failures for the pod's index: one for counted failures, and one
 * for ignored failures.
 */
export const INDEX_FAILURES = "batch.kubernetes.io/job-index-failure-count";
export const IGNORED_INDEX_FAILURES = "batch.kubernetes.io/job-index-ignored-failure-count";

export function isTracked({ metadata }: Pod): boolean {
  return metadata.finalizers?.includes(TRACKING) ?? false;
}

export function isIndexed({ spec }: Job): boolean {
  return spec?.completionMode === "Indexed";
}

/**
 * The pod's completion index. Undefined if the pod has no index, or if its index is out of the
 * job's range.
 */
export function indexOf({ metadata }: Pod, { spec }: Job): number | undefined {
  const text = metadata.annotations?.[COMPLETION_INDEX] ?? "";
  return /^\d+$/.test(text) && Number(text) < (spec?.completions ?? 0) ? Number(text) : undefined;
}

export function indexesIn(job: Job, pods: readonly Pod[]): Indexes {
  return indexesOf(pods.map((pod) => indexOf(pod, job)).filter((index) => index !== undefined));
}

/** Whether the pod counts for the job. A pod of an indexed job needs a valid index. */
export function hasValidIndex(pod: Pod, job: Job): boolean {
  return !isIndexed(job) || indexOf(pod, job) !== undefined;
}

export function hasSucceeded({ status }: Pod): boolean {
  return status?.phase === "Succeeded";
}

/**
 * Whether the pod counts as failed. A terminating pod counts as failed, because it may never report
 * its failure. The exception is a job whose podReplacementPolicy waits for the failure.
 */
export function hasFailed({ metadata, status }: Pod, { spec }: Job): boolean {
  if (status?.phase === "Failed") return true;
  if (spec?.podReplacementPolicy === "Failed") return false;
  return metadata.deletionTimestamp !== undefined && status?.phase !== "Succeeded";
}

export function countAnnotation({ metadata }: Pod, name: string): number {
  const text = metadata.annotations?.[name] ?? "";
  return /^\d{1,9}$/.test(text) ? Number(text) : 0;
}

export function indexFailures(pod: Pod): number {
  return countAnnotation(pod, INDEX_FAILURES) + countAnnotation(pod, IGNORED_INDEX_FAILURES);
}

/**
 * Time at which the last container ended. If that is unknown: the time at which the pod became
 * unready or was deleted.
 */
export function endedAtMs({ metadata, spec, status }: Pod): number {
  const sidecars = new Set(
    spec?.initContainers?.filter((one) => one.restartPolicy === "Always").map(({ name }) => name),
  );
  const containers = [
    ...(status?.containerStatuses ?? []),
    ...(status?.initContainerStatuses ?? []).filter(({ name }) => sidecars.has(name)),
  ];
  const ends = containers.map(({ state }) => Date.parse(state?.terminated?.finishedAt ?? ""));
  if (ends.length > 0 && !ends.some(Number.isNaN)) return Math.max(...ends);
  const unready = status?.conditions?.find((one) => one.type === "Ready" && one.status === "False");
  if (unready?.lastTransitionTime !== undefined) return Date.parse(unready.lastTransitionTime);
  const { deletionTimestamp, deletionGracePeriodSeconds = 0, creationTimestamp = "" } = metadata;
  if (deletionTimestamp === undefined) return Date.parse(creationTimestamp);
  return Date.parse(deletionTimestamp) - Number(deletionGracePeriodSeconds) * 1_000;
}
