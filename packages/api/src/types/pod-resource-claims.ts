/**
 * Resource claims of pods, shared by the controller, the scheduler and the node agent
 * (k8s.io/dynamic-resource-allocation/resourceclaim). Pure.
 */
import type { Pod, PodResourceClaim } from "../gen/core-v1.ts";
import type { ResourceClaim, ResourceClaimConsumerReference } from "../gen/resource-v1.ts";
import { hasEnded } from "../pod-state.ts";

/** Maximum number of entries in ResourceClaim.status.reservedFor. */
const MAX_CONSUMERS = 256;
/** Finalizer of a claim with allocated devices. Keeps the claim until they are released. */
export const CLAIM_FINALIZER = "resource.kubernetes.io/delete-protection";
/** Entry name for the claim of extended resources. It is invalid in a spec, so it cannot collide. */
export const EXTENDED_RESOURCES_ENTRY = "<extended-resources>";

/** The claims of the spec. A bound pod may also have the scheduler's claim for extended resources. */
export function claimEntriesOf({ spec, status }: Pod): readonly PodResourceClaim[] {
  const entries = spec?.resourceClaims ?? [];
  const resourceClaimName = status?.extendedResourceClaimStatus?.resourceClaimName;
  if (!resourceClaimName || !spec?.nodeName) return entries;
  return [...entries, { name: EXTENDED_RESOURCES_ENTRY, resourceClaimName }];
}

/** Whether the pod gets this extended resource from a claim instead of a device plug-in. */
export function isClaimedResource({ status }: Pod, name: string): boolean {
  const mappings = status?.extendedResourceClaimStatus?.requestMappings ?? [];
  return mappings.some(({ resourceName }) => resourceName === name);
}

export type ClaimName =
  /** `isMade` is true if the claim was created from a template for this pod alone. */
  | { readonly kind: "named"; readonly name: string; readonly isMade: boolean }
  /** The controller has decided that the pod needs no claim. */
  | { readonly kind: "not-needed" }
  | { readonly kind: "not-made-yet" };

export function claimNameOf({ status }: Pod, entry: PodResourceClaim): ClaimName {
  if (entry.resourceClaimName)
    return { kind: "named", name: entry.resourceClaimName, isMade: false };
  const made = status?.resourceClaimStatuses?.find(({ name }) => name === entry.name);
  if (!made) return { kind: "not-made-yet" };
  const name = made.resourceClaimName;
  return name ? { kind: "named", name, isMade: true } : { kind: "not-needed" };
}

export function isClaimOwnedBy(claim: ResourceClaim, pod: Pod): boolean {
  const owner = claim.metadata.ownerReferences?.find(({ controller }) => controller === true);
  return owner !== undefined && owner.uid === pod.metadata.uid;
}

/** Returns the pod's claims in spec order, or the first problem with a claim. */
export function claimsOfPod<Claim extends ResourceClaim>(
  pod: Pod,
  find: (name: string) => Claim | undefined,
): { readonly claims: readonly Claim[] } | { readonly problem: string } {
  const claims: Claim[] = [];
  for (const entry of claimEntriesOf(pod)) {
    const found = claimNameOf(pod, entry);
    if (found.kind === "not-needed") continue;
    const podName = `${pod.metadata.namespace}/${pod.metadata.name}`;
    if (found.kind === "not-made-yet")
      return { problem: `pod "${podName}": ResourceClaim not created yet` };
    const { name, isMade } = found;
    const claim = find(name);
    if (!claim) return { problem: `resourceclaim.resource.k8s.io "${name}" not found` };
    if (claim.metadata.deletionTimestamp !== undefined)
      return { problem: `resourceclaim "${name}" is being deleted` };
    if (isMade && !isClaimOwnedBy(claim, pod)) {
      const claimName = `${pod.metadata.namespace}/${name}`;
      const why = `ResourceClaim ${claimName} was not created for pod ${podName} (pod is not owner)`;
      return { problem: why };
    }
    claims.push(claim);
  }
  return { claims };
}

export function isReservedFor({ status }: ResourceClaim, { metadata }: Pod): boolean {
  return (status?.reservedFor ?? []).some(({ uid }) => uid === metadata.uid);
}

export function canBeReserved({ status }: ResourceClaim): boolean {
  return (status?.reservedFor ?? []).length < MAX_CONSUMERS;
}

export function consumerOf({
  metadata: { name = "", uid = "" },
}: Pod): ResourceClaimConsumerReference {
  return { resource: "pods", name, uid };
}

/** Whether none of the pod's containers is running or will ever run. */
export function noLongerNeedsClaims(pod: Pod): boolean {
  return hasEnded(pod) || (pod.metadata.deletionTimestamp !== undefined && !pod.spec?.nodeName);
}
