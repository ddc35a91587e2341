/** Finds the containers that did not exit by themselves. Pure. */
import type { Pod } from "@sagong/api/gen/core-v1";
import type { ContainerState } from "../runtime/model/container-state.ts";
import type { NodeContext } from "./node-context.ts";

/** Identifies the machine boot during which the container was created. Optional. */
export const BOOT_ANNOTATION = "sagong.dev/boot-id";
/**
 * Exit codes after SIGKILL and SIGTERM. Runtimes also report the SIGKILL code if they have lost the
 * real code.
 */
const SIGNAL_CODES: readonly (number | undefined)[] = [137, 143];

/**
 * Returns the ids of containers that were stopped together with their node. If the pod's status already
 * shows a container's exit, the container exited by itself. `watchedSinceMs` is when this agent
 * started watching the pod.
 */
export function findInterruptedContainers(
  containers: readonly ContainerState[],
  {
    pod,
    node,
    watchedSinceMs,
  }: { readonly pod: Pod; readonly node: NodeContext; readonly watchedSinceMs: number },
): ReadonlySet<string> {
  const { bootId = "", stoppedContainers } = node;
  const isReported = (id: string): boolean =>
    (pod.status?.containerStatuses ?? []).some(
      ({ state, containerID }) => state?.terminated && containerID?.endsWith(`://${id}`),
    );
  const found = containers.filter(
    ({ id, phase, annotations, exitCode, reason, finishedAtMs = 0 }) => {
      const boot = annotations[BOOT_ANNOTATION];
      if (phase !== "exited" || isReported(id)) return false;
      if (stoppedContainers?.has(id)) return true;
      if (boot === undefined) return false;
      const isKilled = SIGNAL_CODES.includes(exitCode) && reason !== "OOMKilled";
      return boot !== bootId || (isKilled && finishedAtMs <= watchedSinceMs);
    },
  );
  return new Set(found.map(({ id }) => id));
}
