import type { KindDefinition, Subresource } from "@sagong/api/kinds";
import type { AdmissionRequest } from "../admission.ts";

/** The subresource with this name. Undefined for whole objects. */
export function findSubresource(
  { subresources }: KindDefinition,
  name: string | undefined,
): Subresource | undefined {
  return name === undefined ? undefined : subresources.find((one) => one.name === name);
}

/**
 * Whether the write is a side effect of a subresource request that admission has already seen.
 * Examples are deleting an evicted pod and binding a pod.
 */
export function isSubresourceSideEffect({ kind, context, sent }: AdmissionRequest): boolean {
  if (sent || context.subresource === undefined) return false;
  const verbs = findSubresource(kind, context.subresource)?.verbs ?? [];
  return !verbs.includes("update") && !verbs.includes("patch");
}
