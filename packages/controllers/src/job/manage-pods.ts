/** Decides which pods an unfinished job creates and deletes. Pure. */
import type { Stored } from "@sagong/api";
import type { Job, JobSpec } from "@sagong/api/gen/batch-v1";
import type { Container, Pod, PodTemplateSpec } from "@sagong/api/gen/core-v1";
import { isActive, isTerminating } from "@sagong/api/types";
import type { DesiredPod } from "@sagong/client/controller";
import { sortForDeletion } from "../replica-set/deletion-order.ts";
import { type Failures, retryAtMs } from "./backoff.ts";
import { countsAsFailure } from "./failure-policy.ts";
import { firstFreeIndexes, hasIndex, type Indexes, union } from "./indexes.ts";
import {
  COMPLETION_INDEX,
  countAnnotation,
  endedAtMs,
  hasFailed,
  IGNORED_INDEX_FAILURES,
  INDEX_FAILURES,
  indexesIn,
  indexFailures,
  indexOf,
  isIndexed,
  TRACKING,
} from "./job-pod.ts";
import type { PodCounts } from "./pod-counts.ts";

export interface PodChanges {
  readonly create: readonly DesiredPod[];
  /** Surplus pods, and pods whose index another pod already has. They do not count as failed. */
  readonly drop: readonly Stored<Pod>[];
  /** Time at which delayed pods may be created. */
  readonly wakeAtMs: number | undefined;
}

export interface PodChangesInput {
  readonly pods: readonly Stored<Pod>[];
  readonly tally: PodCounts;
  readonly failures: Failures;
  readonly nowMs: number;
}

/**
 * Maximum number of pods that one step creates or deletes (kube-controller-manager's
 * MaxPodCreateDeletePerSync).
 */
const MAX_AT_ONCE = 500;
/** Maximum length of a generated name without its random suffix. */
const MAX_PREFIX_CHARACTERS = 58;

export function managePods(job: Job, view: PodChangesInput): PodChanges {
  const { pods, tally, nowMs } = view;
  const active = pods.filter(isActive);
  const wanted = wantedCount(job, active.length, tally);
  const drop = surplusPods(job, active, { count: active.length - wanted, nowMs });
  // One step never both deletes and creates pods. A pod that is about to be deleted may still block
  // a new pod, for example by holding its index.
  if (drop.length > 0 || job.spec?.suspend)
    return {
      create: [],
      drop: job.spec?.suspend ? drop : drop.slice(0, MAX_AT_ONCE),
      wakeAtMs: undefined,
    };
  const going = job.spec?.podReplacementPolicy === "Failed" ? pods.filter(isTerminating) : [];
  const missing = Math.min(wanted - active.length - going.length, MAX_AT_ONCE);
  if (missing <= 0) return { create: [], drop: [], wakeAtMs: undefined };
  if (!isIndexed(job))
    return createAfterBackoff(
      view,
      Array.from({ length: missing }, () => plainPod(job)),
    );
  const free = firstFreeIndexes(union(takenIndexes(tally), indexesIn(job, [...active, ...going])), {
    count: missing,
    completions: job.spec?.completions ?? 0,
  });
  if (tally.failedIndexes === undefined)
    return createAfterBackoff(
      view,
      free.map((index) => indexedPod(job, index)),
    );
  const last = lastFailures(job, view);
  const dueMs = (index: number): number => {
    const pod = last.get(index);
    if (!pod) return Number.NEGATIVE_INFINITY;
    return retryAtMs({ count: indexFailures(pod) + 1, lastMs: endedAtMs(pod) });
  };
  const due = free.filter((index) => dueMs(index) <= nowMs);
  const later = free.map(dueMs).filter((atMs) => atMs > nowMs);
  return {
    create: due.map((index) => indexedPod(job, index, last.get(index))),
    drop: [],
    wakeAtMs: later.length === 0 ? undefined : Math.min(...later),
  };
}

/**
 * Used with backoffLimitPerIndex. Returns the last failed pod of each index that has no replacement
 * pod yet. The failed pod keeps its finalizer until the replacement exists, because the replacement
 * copies the index's failure count.
 */
export function lastFailures(
  job: Job,
  { pods, tally }: Pick<PodChangesInput, "pods" | "tally">,
): ReadonlyMap<number, Pod> {
  const last = new Map<number, Pod>();
  if (tally.failedIndexes === undefined) return last;
  const settled = union(takenIndexes(tally), indexesIn(job, pods.filter(isActive)));
  for (const pod of tally.held) {
    const index = indexOf(pod, job);
    if (index === undefined || hasIndex(settled, index) || !hasFailed(pod, job)) continue;
    const known = last.get(index);
    if (!known || isLaterFailure(pod, known)) last.set(index, pod);
  }
  return last;
}

/** Indexes that need no more pods. */
function takenIndexes({ succeededIndexes, failedIndexes = [] }: PodCounts): Indexes {
  return union(succeededIndexes, failedIndexes);
}

function isLaterFailure(pod: Pod, other: Pod): boolean {
  return indexFailures(pod) >= indexFailures(other) && endedAtMs(pod) >= endedAtMs(other);
}

function wantedCount({ spec }: Job, active: number, { succeeded }: PodCounts): number {
  const { suspend, completions, parallelism = 1 }: Partial<JobSpec> = spec ?? {};
  if (suspend) return 0;
  // Without `completions` the first success ends the job. The other pods may finish on their own.
  if (completions === undefined) return succeeded > 0 ? active : parallelism;
  return Math.max(0, Math.min(completions - succeeded, parallelism));
}

function surplusPods(
  job: Job,
  active: readonly Stored<Pod>[],
  { count, nowMs }: { readonly count: number; readonly nowMs: number },
): readonly Stored<Pod>[] {
  const ordered = sortForDeletion(active, { related: active, nowMs });
  if (!isIndexed(job)) return ordered.slice(0, Math.max(0, count));
  // If several pods have the same index, the last one in deletion order is kept.
  const keepers = new Map(ordered.map((pod) => [indexOf(pod, job), pod]));
  keepers.delete(undefined);
  const keeping = new Set(keepers.values());
  const wrong = ordered.filter((pod) => !keeping.has(pod));
  const more = ordered.filter((pod) => keeping.has(pod));
  return [...wrong, ...more.slice(0, Math.max(0, count - wrong.length))];
}

function createAfterBackoff(
  { failures, nowMs }: PodChangesInput,
  create: readonly DesiredPod[],
): PodChanges {
  const atMs = retryAtMs(failures);
  if (atMs > nowMs) return { create: [], drop: [], wakeAtMs: atMs };
  return { create, drop: [], wakeAtMs: undefined };
}

function plainPod({ spec }: Job): DesiredPod {
  return { template: withTrackingFinalizer(spec?.template) };
}

function withTrackingFinalizer(template: PodTemplateSpec | undefined): PodTemplateSpec {
  const others = template?.metadata?.finalizers?.filter((one) => one !== TRACKING) ?? [];
  return { ...template, metadata: { ...template?.metadata, finalizers: [...others, TRACKING] } };
}

function indexedPod(job: Job, index: number, before?: Pod): DesiredPod {
  const { name = "" } = job.metadata;
  const { metadata, spec } = withTrackingFinalizer(job.spec?.template);
  const mark = { [COMPLETION_INDEX]: String(index) };
  const suffix = `-${index}-`;
  return {
    generateName: `${name.slice(0, MAX_PREFIX_CHARACTERS - suffix.length)}${suffix}`,
    template: {
      metadata: {
        ...metadata,
        labels: { ...metadata?.labels, ...mark },
        annotations: { ...metadata?.annotations, ...mark, ...failureAnnotations(job, before) },
      },
      spec: spec && {
        ...spec,
        hostname: `${name}-${index}`,
        containers: spec.containers.map(withIndexVariable),
        ...(spec.initContainers
          ? { initContainers: spec.initContainers.map(withIndexVariable) }
          : {}),
      },
    },
  };
}

/**
 * Annotations with the failure count of the index, including the failed pod that is being replaced.
 */
function failureAnnotations(job: Job, before: Pod | undefined): Record<string, string> {
  if (job.spec?.backoffLimitPerIndex === undefined) return {};
  const marks = [INDEX_FAILURES, IGNORED_INDEX_FAILURES].map((name) => {
    const isIts =
      before !== undefined && countsAsFailure(job, before) === (name === INDEX_FAILURES);
    return [name, (before ? countAnnotation(before, name) : 0) + Number(isIts)] as const;
  });
  const shown = marks.filter(([name, count]) => count > 0 || name === INDEX_FAILURES);
  return Object.fromEntries(shown.map(([name, count]) => [name, String(count)]));
}

const INDEX_VARIABLE = "JOB_COMPLETION_INDEX";

function withIndexVariable(container: Container): Container {
  const { env = [] } = container;
  if (env.some(({ name }) => name === INDEX_VARIABLE)) return container;
  const fieldRef = { fieldPath: `metadata.labels['${COMPLETION_INDEX}']` };
  return { ...container, env: [...env, { name: INDEX_VARIABLE, valueFrom: { fieldRef } }] };
}
