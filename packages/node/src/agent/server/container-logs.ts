/** Finds the log file for a container's current or previous attempt on this node. */
import type { ContainerStatus, Pod } from "@sagong/api/gen/core-v1";
import type { RunIdentity } from "@sagong/client/agent";
import { findPod, type PodLookup, type PodRequest } from "../find-pod.ts";
import type { KeptLogs } from "../logs/kept-logs.ts";
import { isAttempt, isTerminating } from "../pod/pod-observation.ts";

export interface LogRequest extends PodRequest {
  readonly container: string;
  readonly previous: boolean;
}

export interface ContainerLog {
  readonly path: string;
  readonly isRunning: () => Promise<boolean>;
  /** Whether the file has only the last lines of a removed run. */
  readonly isKept?: boolean;
}

/** Finds the log of one run, or its kept lines if the run was removed. */
export async function findRunLog(
  run: RunIdentity,
  { runtime, kept }: Pick<PodLookup, "runtime"> & { readonly kept: Pick<KeptLogs, "find"> },
): Promise<ContainerLog | { readonly error: string }> {
  const isRunning = async (): Promise<boolean> => false; // A past log is not followed.
  const container = (await runtime.listContainers()).find(({ id }) => id === run.containerId);
  const sandbox = (await runtime.listPodSandboxes()).find(({ id }) => id === container?.sandboxId);
  if (container && sandbox?.config.uid === run.uid) return { path: container.logPath, isRunning };
  const path = await kept.find(run);
  if (path !== undefined) return { path, isRunning, isKept: true };
  return {
    error:
      "the node has no lines of this run: it wrote none, or they were removed for their age or for space (--kept-logs)",
  };
}

export async function findContainerLog(
  request: LogRequest,
  { runtime, pods }: PodLookup,
): Promise<ContainerLog | { readonly error: string }> {
  const { pod: name, container, previous } = request;
  const { pod, sandbox } = (await findPod(request, { runtime, pods })) ?? {};
  if (!pod) return { error: `pod "${name}" does not exist` };
  const attempts = (await runtime.listContainers())
    .filter((one) => one.sandboxId === sandbox?.id && one.name === container && isAttempt(one))
    .toSorted((a, b) => b.attempt - a.attempt);
  const { waiting, terminated } = statusOf(pod, container)?.state ?? {};
  // While a container waits for its restart, the last attempt that ran counts as the previous one.
  const isBetween = waiting !== undefined && attempts[0]?.phase === "exited";
  const found = attempts[previous && !isBetween ? 1 : 0];
  if (!found) {
    const about = `container "${container}" in pod "${name}"`;
    if (previous) return { error: `previous terminated ${about} not found` };
    // The runtime can have lost the container, for example after the store was restored from a
    // backup.
    if (terminated) return { error: `${about} has ended, and its logs no longer exist` };
    return { error: `${about} is waiting to start: ${waitingReason(pod, container)}` };
  }
  const isRunning = async (): Promise<boolean> => {
    const all = await runtime.listContainers();
    return all.some(({ id, phase }) => id === found.id && phase !== "exited");
  };
  return { path: found.logPath, isRunning };
}

function waitingReason(pod: Pod, container: string): string {
  if (isTerminating(pod)) return "Terminating";
  const { reason = "ContainerCreating" } = statusOf(pod, container)?.state?.waiting ?? {};
  return WAITING_TEXTS.get(reason) ?? reason;
}

const WAITING_TEXTS: ReadonlyMap<string, string> = new Map([
  ["ErrImagePull", "image can't be pulled"],
  ["ImagePullBackOff", "trying and failing to pull image"],
]);

function statusOf({ status = {} }: Pod, container: string): ContainerStatus | undefined {
  const { initContainerStatuses = [], containerStatuses = [] } = status;
  const { ephemeralContainerStatuses = [] } = status;
  return [...initContainerStatuses, ...containerStatuses, ...ephemeralContainerStatuses].find(
    ({ name }) => name === container,
  );
}
