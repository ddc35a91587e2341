/** Decides whether the workloads that a pod waits for have started. Pure. */
import type { DaemonSet, Deployment, StatefulSet } from "@sagong/api/gen/apps-v1";
import type { Job } from "@sagong/api/gen/batch-v1";
import type { LabelSelector } from "@sagong/api/gen/meta-v1";
import type { AwaitedWorkload } from "../annotations/index.ts";

/**
 * The workloads that share one name. A field is undefined if no workload of that kind has the name.
 */
export interface NamedWorkloads {
  readonly deployment?: Deployment | undefined;
  readonly statefulSet?: StatefulSet | undefined;
  readonly daemonSet?: DaemonSet | undefined;
  readonly job?: Job | undefined;
}

/**
 * Whether the condition holds for all workloads with this name. A missing workload does not fulfil
 * the condition.
 */
export function isFulfilled(
  { condition }: AwaitedWorkload,
  { deployment, statefulSet, daemonSet, job }: NamedWorkloads,
  hasStarted: (selector: LabelSelector | undefined) => boolean,
): boolean {
  const others = [deployment, statefulSet, daemonSet].filter((one) => one !== undefined);
  if (others.length === 0 && !job) return false;
  const isDone = hasCondition(job, "Complete");
  if (condition === "started") {
    // Workloads without replicas never start a pod, and the pods of a complete Job may be gone.
    const awaited = [
      ...[deployment, statefulSet].filter((one) => one && one.spec?.replicas !== 0),
      daemonSet,
      isDone ? undefined : job,
    ];
    return awaited.every((one) => !one || hasStarted(one.spec?.selector));
  }
  if (job && !isDone) return false;
  // Only a Job can be complete.
  if (condition === "complete") return job !== undefined;
  return (
    areReplicasReady(deployment) &&
    areReplicasReady(statefulSet) &&
    (!daemonSet || isDaemonSetReady(daemonSet))
  );
}

export function hasJobFailed({ job }: NamedWorkloads): boolean {
  return hasCondition(job, "Failed");
}

function hasCondition(job: Job | undefined, wanted: string): boolean {
  const { conditions = [] } = job?.status ?? {};
  return conditions.some(({ type, status }) => type === wanted && status === "True");
}

function areReplicasReady(workload: Deployment | StatefulSet | undefined): boolean {
  if (!workload) return true;
  const { metadata, spec, status } = workload;
  const isSeen = (status?.observedGeneration ?? 0) >= (metadata.generation ?? 0);
  return isSeen && (status?.readyReplicas ?? 0) >= (spec?.replicas ?? 1);
}

function isDaemonSetReady({ metadata, status }: DaemonSet): boolean {
  const isSeen = (status?.observedGeneration ?? 0) >= (metadata.generation ?? 0);
  return isSeen && (status?.numberReady ?? 0) >= (status?.desiredNumberScheduled ?? 0);
}
