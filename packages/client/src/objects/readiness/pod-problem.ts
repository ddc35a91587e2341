/** Recognizes pods that will not become ready without the user's help. Pure. */
import { healthOf, isStopRequested } from "@sagong/api/extensions";
import type { Pod } from "@sagong/api/gen/core-v1";

/** Waiting reasons of containers that are starting normally. */
const ON_ITS_WAY = ["ContainerCreating", "PodInitializing", ""];

/**
 * Names the problem that keeps a pod from becoming ready. Undefined if the pod may only need more
 * time. A problem keeps the same name while the node retries.
 */
export function podReadinessProblem(pod: Pod): string | undefined {
  if (isStopRequested(pod)) return undefined;
  const { status = {}, spec } = pod;
  const { conditions = [], containerStatuses = [], initContainerStatuses = [] } = status;
  const scheduled = conditions.find(({ type }) => type === "PodScheduled");
  if (scheduled?.reason === "Unschedulable") return "Unschedulable";
  if (healthOf(pod)?.state === "unhealthy") return "unhealthy";
  for (const { name, state = {}, lastState = {} } of [
    ...initContainerStatuses,
    ...containerStatuses,
  ]) {
    const ended = state.terminated ?? lastState.terminated;
    const isCrash = ended !== undefined && ended.exitCode !== 0;
    // A container that ended with its node is created again at once.
    const isBack = state.waiting?.reason === "ContainerCreating";
    if (isCrash && (state.terminated || state.waiting) && !isBack) return `${name} ended`;
    // A program that should run forever has ended without an error.
    if (state.waiting?.reason === "CrashLoopBackOff") return `${name} ended`;
    const reason = state.waiting?.reason ?? "";
    if (ON_ITS_WAY.includes(reason)) continue;
    return `${name} ${/Image/.test(reason) ? "image" : reason}`;
  }
  return status.phase === "Failed" && spec?.restartPolicy === "Never" ? "Failed" : undefined;
}
