/** Facts about objects that the checkers use. They share no code with the controllers. */
import type { KubeObject } from "@sagong/api";
import type { Pod, PodSpec } from "@sagong/api/gen/core-v1";

/** The uid of the controller that owns the object; empty if there is none. */
export function ownerOf(object: KubeObject | undefined): string {
  return object?.metadata.ownerReferences?.find(({ controller }) => controller)?.uid ?? "";
}

/** Whether the pod has not ended and is not being deleted. */
export function isActive(pod: Pod): boolean {
  return pod.metadata.deletionTimestamp === undefined && isLive(pod);
}

/** Whether the pod has not ended. A terminating pod counts as live until it is gone. */
export function isLive({ status }: Pod): boolean {
  return status?.phase !== "Succeeded" && status?.phase !== "Failed";
}

export function isReady({ status }: Pod): boolean {
  return status?.conditions?.find(({ type }) => type === "Ready")?.status === "True";
}

/** Whether the pod is active, on a node and ready. */
export function isServing(pod: Pod): boolean {
  return isActive(pod) && Boolean(pod.spec?.nodeName) && isReady(pod);
}

export function imageOf(spec: PodSpec | undefined): string {
  return spec?.containers[0]?.image ?? "";
}

/** The objects that a controller owns. */
export function filterOwnedBy<T extends KubeObject>(
  objects: readonly T[],
  uid: string | undefined,
): T[] {
  return objects.filter((one) => uid !== undefined && ownerOf(one) === uid);
}
