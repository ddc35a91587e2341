/**
 * Names for pods that run as host processes. The API server, the nodes and the commands
 * share them.
 */

/** The RuntimeClass handler that requests host processes. */
export const PROCESS_HANDLER = "process";

/** The status and event reason for a pod that is not allowed to run as host processes. */
export const HOST_PROCESS_FORBIDDEN = "HostProcessForbidden";

/**
 * The `generateName` of a node's test pod. The node creates this pod in a dry run to learn whether
 * Pod Security allows host processes in a namespace.
 */
export const HOST_PROCESS_CHECK = "sagong-host-process-check-";

/** The reason of a container that waits, because its node has no pod networks and no `--network=host`. */
export const POD_NETWORK_MISSING = "PodNetworkMissing";
