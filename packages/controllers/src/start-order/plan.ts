/** Decides whether the workloads that a pod waits for have started. Pure. */
import type { DaemonSet, Deployment, StatefulSet } from "@sagong/api/gen/apps-v1";
import type { Job } from "@sagong/api/gen/batch-v1";
import type { LabelSelector } from "@sagong/api/gen/meta-v1";
import type { AwaitedWorkload } from "@sagong/api/types";

/** All workloads of one name. Each field is undefined if there is none of its kind. */
export interface NamedWorkloads {
  readonly deployment?: Deployment | undefined;
  readonly statefulSet?: StatefulSet | undefined;
  readonly daemonSet?: DaemonSet | undefined;
  readonly job?: Job | undefined;
}

/** Whether the condition holds for all workloads of the name. A missing one does not fulfil it. */
export function isFulfilled(
  { condition }: AwaitedWorkload,
  { deployment, statefulSet, daemonSet, job }: NamedWorkloads,
  hasStarted: (selector: LabelSelector | undefined) => boolean,
): boolean {
  const others = [deployment, statefulSet, daemonSet].filter((one) => one !== undefined);
  if (others.length === 0 && !job) return false;
  if (condition === "started")
    return [...others, ...(job ? [job] : [])].every(({ spec }) => hasStarted(spec?.selector));
  const isDone = (job?.status?.conditions ?? []).some(
    ({ type, status }) => type === "Complete" && status === "True",
  );
  if (job && !isDone) return false;
  // Only a Job can be complete.
  if (condition === "complete") return job !== undefined;
  return (
    areReady(deployment) && areReady(statefulSet) && (!daemonSet || isDaemonSetReady(daemonSet))
  );
}

function areReady(workload: Deployment | StatefulSet | undefined): boolean {
  if (!workload) return true;
  const { metadata, spec, status } = workload;
  const isSeen = (status?.observedGeneration ?? 0) >= (metadata.generation ?? 0);
  return isSeen && (status?.readyReplicas ?? 0) >= (spec?.replicas ?? 1);
}

function isDaemonSetReady({ metadata, status }: DaemonSet): boolean {
  const isSeen = (status?.observedGeneration ?? 0) >= (metadata.generation ?? 0);
  return isSeen && (status?.numberReady ?? 0) >= (status?.desiredNumberScheduled ?? 0);
}
