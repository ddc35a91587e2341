/** Names that the API server, nodes and `sagong why` share for pods that run as processes of the machine. */

/** The handler with which a RuntimeClass asks for host processes. */
export const PROCESS_HANDLER = "process";

/** Reason in statuses and events of a pod that may not run as host processes. */
export const HOST_PROCESS_FORBIDDEN = "HostProcessForbidden";

/**
 * `generateName` of the pod that a node creates in a dry run, to learn whether Pod Security allows
 * host processes in a namespace.
 */
export const HOST_PROCESS_CHECK = "sagong-host-process-check-";
