/** Finds the restarts of containers in the history of a pod. Pure. */
import type { ContainerStatus, Pod } from "@sagong/api/gen/core-v1";

/** The state of a pod from a given time on. `pod` is undefined while the pod does not exist. */
export interface PodState {
  readonly fromMs: number;
  readonly pod: Pod | undefined;
}

export interface ContainerRestart {
  readonly atMs: number;
  readonly container: string;
  /** Number of restarts up to this one. */
  readonly count: number;
  /** Reason, for example `OOMKilled, exit code 137`. */
  readonly text: string;
}

/** Finds the restarts in a pod's states, which must be ordered oldest first. */
export function findRestarts(states: readonly PodState[]): readonly ContainerRestart[] {
  return states.flatMap(({ fromMs, pod }, index) => {
    const before = index === 0 ? undefined : states[index - 1]?.pod;
    if (!before) return [];
    const counts = new Map(statusesOf(before).map((one) => [one.name, one.restartCount]));
    return statusesOf(pod)
      .filter(({ name, restartCount }) => restartCount > (counts.get(name) ?? 0))
      .map((status) => ({
        atMs: fromMs,
        container: status.name,
        count: status.restartCount,
        text: reasonOf(status),
      }));
  });
}

function statusesOf(pod: Pod | undefined): readonly ContainerStatus[] {
  const { initContainerStatuses = [], containerStatuses = [] } = pod?.status ?? {};
  return [...initContainerStatuses, ...containerStatuses];
}

function reasonOf({ lastState, state }: ContainerStatus): string {
  const end = lastState?.terminated ?? state?.terminated;
  if (!end) return "unknown reason";
  const { reason, exitCode } = end;
  // `Error` says no more than the exit code.
  const isTelling = reason !== undefined && reason !== "" && reason !== "Error";
  return `${isTelling ? `${reason}, ` : ""}exit code ${exitCode}`;
}
