/** Decides from one look at a workload and its new pods whether its part of a release is done. Pure. */
import { hasFinished, serviceState } from "@sagong/addons/annotations";
import { type KubeObject, qualifiedResource } from "@sagong/api";
import type { Deployment, StatefulSet } from "@sagong/api/gen/apps-v1";
import type { Pod } from "@sagong/api/gen/core-v1";
import type { Observation } from "@sagong/client/objects";
import { podReadinessProblem } from "./pod-problem.ts";
import type { Verdict } from "./verdict.ts";

export interface ReleasePolicy {
  readonly kind: "release";
  /** Number of crashes that do not count against the release. */
  readonly excusedCrashes: number;
}

/** Number of failed runs of a migration that asks for retries. */
const MIGRATION_RUNS_MAX = 3;
/** Volumes are bound, and old pods make room, in this time. */
const PLACEMENT_MS = 30_000;
/** A node may learn of a pod before it learns of the pod's settings. */
const SETUP_MS = 10_000;

/** Finds failures long before the workload's status reports them. */
export function judgeRollout(seen: Observation, byStatus: Verdict, policy: ReleasePolicy): Verdict {
  const { resource, object, pods } = seen;
  const isJob = qualifiedResource(resource) === "jobs.batch";
  if (isReplacedByHand(object)) return { kind: "ready", cause: { kind: "replaced-by-hand" } };
  const hasEnded = isJob
    ? byStatus.kind === "ready"
    : pods.length > 0 && pods.every((pod) => hasFinished(pod) || hasSucceeded(pod));
  if (hasEnded) return { kind: "ready", cause: { kind: "done" } };
  const allowed = policy.excusedCrashes + (isJob ? MIGRATION_RUNS_MAX - 1 : 0);
  const pod = pods.findLast((one) => countCrashes([one]) > 0);
  // A service with `restart: no` gets no second run.
  const isFinal = !isJob && pod !== undefined && serviceState(pod, []).kind === "exited";
  if (pod && (countCrashes(pods) > allowed || isFinal || byStatus.kind === "failed"))
    return { kind: "failed", cause: { kind: "crashed", exitCode: exitCodeOf(pod), isJob }, pod };
  if (byStatus.kind === "failed") return byStatus;
  const [trouble] = pods.flatMap((one) => podTrouble(one) ?? []);
  if (trouble) return trouble;
  if (byStatus.kind === "ready") return byStatus;
  const { conditions = [] } = (object as Deployment).status ?? {}; // All kinds have such conditions.
  if (conditions.some(({ type, status }) => type === "ReplicaFailure" && status === "True"))
    return { kind: "failed", cause: { kind: "no-pods" }, patienceMs: SETUP_MS };
  return byStatus;
}

/** The number of container runs that have ended, although they should go on or succeed. */
export function countCrashes(pods: readonly Pod[]): number {
  const runs = pods.flatMap(statusesOf).map(({ restartCount, state = {}, lastState = {} }) => {
    const isDown = state.terminated
      ? state.terminated.exitCode !== 0
      : state.waiting?.reason === "CrashLoopBackOff" && lastState.terminated !== undefined;
    return restartCount + Number(isDown);
  });
  return runs.reduce((sum, count) => sum + count, 0);
}

function statusesOf({ status }: Pod) {
  return [...(status?.initContainerStatuses ?? []), ...(status?.containerStatuses ?? [])];
}

const hasSucceeded = ({ status }: Pod): boolean => status?.phase === "Succeeded";

function isReplacedByHand(object: KubeObject): boolean {
  return (object as StatefulSet).spec?.updateStrategy?.type === "OnDelete"; // DaemonSets have this field, too.
}

function exitCodeOf(pod: Pod): number {
  const codes = statusesOf(pod).flatMap(
    ({ state, lastState }) => (state?.terminated ?? lastState?.terminated)?.exitCode ?? [],
  );
  return codes.find((one) => one !== 0) ?? 0;
}

/** Problems other than crashes. */
function podTrouble(pod: Pod): Verdict | undefined {
  const cause = podReadinessProblem(pod);
  const failure = { kind: "failed", pod } as const;
  if (cause?.kind === "unhealthy") return { ...failure, cause: { kind: "unhealthy", output: "" } };
  if (cause?.kind === "image") return { ...failure, cause };
  if (cause?.kind === "unschedulable") return { ...failure, cause, patienceMs: PLACEMENT_MS };
  return cause?.kind === "stuck" ? { ...failure, cause, patienceMs: SETUP_MS } : undefined;
}
