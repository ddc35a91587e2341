/**
 * Names and rules for pods that run as host processes. The API server, the nodes and the commands
 * share them. Pure.
 */
import type { Pod } from "../gen/core-v1.js";
import { SERVICE_REVISION } from "./compose/service-revision.js";
import { isHostImage } from "./host-image.js";

/** The RuntimeClass handler that requests host processes. */
export const PROCESS_HANDLER = "process";

/** The status and event reason for a pod that is not allowed to run as host processes. */
export const HOST_PROCESS_FORBIDDEN = "HostProcessForbidden";

/**
 * The `generateName` of a node's test pod. The node creates this pod in a dry run to learn whether
 * Pod Security allows host processes in a namespace.
 */
export const HOST_PROCESS_CHECK = "sagong-host-process-check-";

/** The declared feature of a node that may run a pod as host processes in place of its images. */
export const HOST_PROCESS_FALLBACK = "SagongHostProcessFallback";

/**
 * Whether the pod belongs to a Compose service with an image. Its command was written for the files
 * of a container, so it must never run on the host.
 */
export function requiresContainer({ metadata, spec }: Pod): boolean {
  if (metadata.annotations?.[SERVICE_REVISION] === undefined) return false;
  return (spec?.containers ?? []).some(({ image = "" }) => !isHostImage(image));
}

/** The images of a pod that has started as host processes without asking for them. */
export function skippedImages({ spec, status }: Pod): readonly string[] {
  if (spec?.runtimeClassName !== undefined) return [];
  const statuses = [...(status?.initContainerStatuses ?? []), ...(status?.containerStatuses ?? [])];
  if (!statuses.some(({ containerID }) => containerID?.startsWith(`${PROCESS_HANDLER}://`)))
    return [];
  return [...new Set(statuses.map(({ image }) => image).filter((one) => !isHostImage(one)))];
}
