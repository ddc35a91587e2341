/** Recognizes pods that will not become ready without the user's help. Pure. */
import { healthOf, isStopRequested, resumptionOf } from "@sagong/addons/annotations";
import type { Pod } from "@sagong/api/gen/core-v1";

export type PodProblem =
  | { readonly kind: "unschedulable" }
  | { readonly kind: "unhealthy" | "failed" }
  | { readonly kind: "ended"; readonly container: string }
  | { readonly kind: "image"; readonly container: string }
  | { readonly kind: "stuck"; readonly container: string; readonly reason: string };

/** Waiting reasons of containers that are starting normally. */
const ON_ITS_WAY = ["ContainerCreating", "PodInitializing", ""];

/**
 * Finds the problem that keeps a pod from becoming ready. Undefined if the pod may only need more
 * time. A problem stays the same while the node retries.
 */
export function podReadinessProblem(pod: Pod): PodProblem | undefined {
  if (isStopRequested(pod)) return undefined;
  const { status = {}, spec } = pod;
  if (resumptionOf(pod) && !status.containerStatuses?.[0]?.state?.waiting) return undefined;
  const { conditions = [], containerStatuses = [], initContainerStatuses = [] } = status;
  const scheduled = conditions.find(({ type }) => type === "PodScheduled");
  if (scheduled?.reason === "Unschedulable") return { kind: "unschedulable" };
  if (healthOf(pod)?.state === "unhealthy") return { kind: "unhealthy" };
  for (const { name: container, state = {}, lastState = {} } of [
    ...initContainerStatuses,
    ...containerStatuses,
  ]) {
    const ended = state.terminated ?? lastState.terminated;
    const isCrash = ended !== undefined && ended.exitCode !== 0;
    // A container that ended with its node is created again at once.
    const isBack = state.waiting?.reason === "ContainerCreating";
    if (isCrash && (state.terminated || state.waiting) && !isBack)
      return { kind: "ended", container };
    // A program that should run forever has ended without an error.
    if (state.waiting?.reason === "CrashLoopBackOff") return { kind: "ended", container };
    const reason = state.waiting?.reason ?? "";
    if (ON_ITS_WAY.includes(reason)) continue;
    return /Image/.test(reason)
      ? { kind: "image", container }
      : { kind: "stuck", container, reason };
  }
  return status.phase === "Failed" && spec?.restartPolicy === "Never"
    ? { kind: "failed" }
    : undefined;
}

export function podProblemText(problem: PodProblem): string {
  if ("container" in problem)
    return `${problem.container} ${problem.kind === "stuck" ? problem.reason : problem.kind}`;
  return { unschedulable: "Unschedulable", unhealthy: "unhealthy", failed: "Failed" }[problem.kind];
}
