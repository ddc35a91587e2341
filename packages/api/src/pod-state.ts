/** The state of a pod, derived from its metadata and status. Pure. */
import type { Node, Pod } from "./gen/core-v1.ts";

/** Whether the pod counts as a replica. It must not have ended or be marked for deletion. */
export function isActive(pod: Pod): boolean {
  return pod.metadata.deletionTimestamp === undefined && !hasEnded(pod);
}

/** Whether the pod is being deleted, but its containers may still run. */
export function isTerminating(pod: Pod): boolean {
  return pod.metadata.deletionTimestamp !== undefined && !hasEnded(pod);
}

export function hasEnded({ status }: Pod): boolean {
  return status?.phase === "Succeeded" || status?.phase === "Failed";
}

/** Whether the pod or node exists and has the condition Ready. */
export function isReady(object: Pod | Node | undefined): boolean {
  const conditions: readonly { type: string; status: string }[] | undefined =
    object?.status?.conditions;
  return conditions?.some((one) => one.type === "Ready" && one.status === "True") ?? false;
}

/** The time when the pod became ready. Undefined if it is not ready. */
export function readyTimeOf({ status }: Pod): string | undefined {
  const condition = status?.conditions?.find(({ type }) => type === "Ready");
  return condition?.status === "True" ? condition.lastTransitionTime : undefined;
}

/** The time when the pod starts to count as available. Undefined if it is not ready. */
function availableAtMs(pod: Pod, minReadyMs: number): number | undefined {
  if (!isReady(pod)) return undefined;
  if (minReadyMs === 0) return Number.NEGATIVE_INFINITY;
  const since = readyTimeOf(pod);
  return since === undefined ? undefined : Date.parse(since) + minReadyMs;
}

/** Parameters for availability: the owner's minReadySeconds and the current time. */
export interface AvailabilityOptions {
  readonly minReadyMs: number;
  readonly nowMs: number;
}

export function isAvailable(pod: Pod, { minReadyMs, nowMs }: AvailabilityOptions): boolean {
  return (availableAtMs(pod, minReadyMs) ?? Number.POSITIVE_INFINITY) <= nowMs;
}

/** The earliest time at which another ready pod becomes available. Undefined if none is waiting. */
export function nextAvailableAtMs(
  pods: readonly Pod[],
  { minReadyMs, nowMs }: AvailabilityOptions,
): number | undefined {
  const waiting = pods
    .map((pod) => availableAtMs(pod, minReadyMs) ?? Number.NEGATIVE_INFINITY)
    .filter((atMs) => atMs > nowMs);
  return waiting.length === 0 ? undefined : Math.min(...waiting);
}
