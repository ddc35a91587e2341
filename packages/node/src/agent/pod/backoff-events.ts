/** Events for containers that now wait for a restart or an image (CrashLoopBackOff, ImagePullBackOff). Pure. */
import type { ContainerStatus, PodStatus } from "@sagong/api/gen/core-v1";
import type { PodEvent } from "./pod-event.ts";
import { attemptsOf, type PodObservation } from "./pod-observation.ts";
import { crashingSinceMs } from "./restart-backoff.ts";

export function backoffEvents(
  observation: Pick<PodObservation, "pod" | "containers">,
  before: PodStatus | undefined,
  now: PodStatus,
): readonly PodEvent[] {
  const { name, namespace, uid } = observation.pod.metadata;
  const restarts = newlyWaitingContainers(now, "CrashLoopBackOff", before).map(
    (container): PodEvent => {
      const message = `Back-off restarting failed container ${container.name} in pod ${name}_${namespace}(${uid})`;
      const { current } = attemptsOf(observation, container.name);
      const sinceMs = current && crashingSinceMs(current);
      return { container, type: "Warning", reason: "BackOff", message, sinceMs };
    },
  );
  const pulls = newlyWaitingContainers(now, "ImagePullBackOff", before).flatMap(
    (container): PodEvent[] => [
      {
        container,
        type: "Normal",
        reason: "BackOff",
        message: `Back-off pulling image "${container.image}"`,
      },
      { container, type: "Warning", reason: "Failed", message: "Error: ImagePullBackOff" },
    ],
  );
  return [...restarts, ...pulls];
}

/** Returns the containers that have just started waiting for this reason. */
function newlyWaitingContainers(
  now: PodStatus,
  reason: string,
  before: PodStatus | undefined,
): readonly ContainerStatus[] {
  const waiting = ({ initContainerStatuses = [], containerStatuses = [] }: PodStatus) =>
    [...initContainerStatuses, ...containerStatuses].filter(
      ({ state }) => state?.waiting?.reason === reason,
    );
  const known = new Set(before && waiting(before).map(({ name }) => name));
  return waiting(now).filter(({ name }) => !known.has(name));
}
