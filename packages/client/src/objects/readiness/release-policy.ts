/** Decides from one look at a workload and its new pods whether its part of a release is done. Pure. */
import { type KubeObject, qualifiedResource } from "@sagong/api";
import { hasFinished, serviceState } from "@sagong/api/extensions";
import type { Deployment, StatefulSet } from "@sagong/api/gen/apps-v1";
import type { Pod } from "@sagong/api/gen/core-v1";
import type { ServerResource } from "../discovery.js";
import { podReadinessProblem } from "./pod-problem.js";
import { readinessOf } from "./status-readiness.js";

export interface RolloutObservation {
  readonly resource: ServerResource;
  readonly object: KubeObject;
  /** The pods with the settings of this release. */
  readonly pods: readonly Pod[];
  /** Number of crashes that do not count against the release. */
  readonly excusedCrashes: number;
  /** Whether a running pod has stayed up long enough to be trusted. */
  readonly hasSettled: (pod: Pod) => boolean;
}

/** `text` is the rest of a sentence that begins with the workload. */
export type RolloutVerdict =
  | { readonly state: "ready" | "waiting"; readonly text: string }
  /** The release fails if the trouble lasts for `patienceMs`. */
  | {
      readonly state: "trouble";
      readonly text: string;
      readonly patienceMs: number;
      readonly pod?: Pod | undefined;
    };

/** Number of failed runs of a migration that asks for retries. */
const MIGRATION_RUNS_MAX = 3;
/** Volumes are bound, and old pods make room, in this time. */
const PLACEMENT_MS = 30_000;
/** A node may learn of a pod before it learns of the pod's settings. */
const SETUP_MS = 10_000;

export function rolloutVerdict(seen: RolloutObservation): RolloutVerdict {
  const { resource, object, pods, hasSettled } = seen;
  const isJob = qualifiedResource(resource) === "jobs.batch";
  if (isReplacedByHand(object)) return { state: "ready", text: "changes when you delete its pods" };
  const readiness = readinessOf(resource, object);
  const hasEnded = isJob
    ? readiness.state === "ready"
    : pods.length > 0 && pods.every((pod) => hasFinished(pod) || hasSucceeded(pod));
  if (hasEnded) return { state: "ready", text: "is done" };
  const allowed = seen.excusedCrashes + (isJob ? MIGRATION_RUNS_MAX - 1 : 0);
  const pod = pods.findLast((one) => countCrashes([one]) > 0);
  // A service with `restart: no` gets no second run.
  const isFinal = !isJob && pod !== undefined && serviceState(pod, []).kind === "exited";
  if (pod && (countCrashes(pods) > allowed || isFinal || readiness.state === "failed"))
    return { state: "trouble", text: crashText(pod, isJob), patienceMs: 0, pod };
  if (readiness.state === "failed")
    return { state: "trouble", text: `cannot become ready: ${readiness.why}`, patienceMs: 0 };
  const [trouble] = pods.flatMap((one) => podTrouble(one) ?? []);
  if (trouble) return trouble;
  if (readiness.state === "ready" && pods.every(hasSettled))
    return { state: "ready", text: "is ready" };
  const { conditions = [] } = (object as Deployment).status ?? {}; // All kinds have such conditions.
  if (conditions.some(({ type, status }) => type === "ReplicaFailure" && status === "True"))
    return { state: "trouble", text: "cannot create pods", patienceMs: SETUP_MS };
  return {
    state: "waiting",
    text: readiness.state === "ready" ? "it has just started" : readiness.why,
  };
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

function crashText(pod: Pod, isJob: boolean): string {
  const codes = statusesOf(pod).flatMap(
    ({ state, lastState }) => (state?.terminated ?? lastState?.terminated)?.exitCode ?? [],
  );
  const code = codes.find((one) => one !== 0) ?? 0;
  if (code === 0) return "ended, but it should keep running";
  return `${isJob ? "failed" : "crashed"} with exit code ${code}`;
}

/** Problems other than crashes. */
function podTrouble(pod: Pod): RolloutVerdict | undefined {
  const problem = podReadinessProblem(pod);
  if (problem === undefined || problem.endsWith(" ended") || problem === "Failed") return undefined;
  const trouble = { state: "trouble", pod } as const;
  if (problem === "unhealthy") return { ...trouble, text: "is unhealthy", patienceMs: 0 };
  if (problem.endsWith(" image"))
    return { ...trouble, text: "cannot get its image", patienceMs: 0 };
  if (problem === "Unschedulable")
    return { ...trouble, text: "fits on no node", patienceMs: PLACEMENT_MS };
  return { ...trouble, text: `cannot start: ${problem}`, patienceMs: SETUP_MS };
}
