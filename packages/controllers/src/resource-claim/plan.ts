/** Plans a pod's missing claims, and the updates that a claim needs when its pods change. Pure. */
import type { Stored } from "@sagong/api";
import type { Pod, PodResourceClaim, PodResourceClaimStatus } from "@sagong/api/gen/core-v1";
import type {
  ResourceClaim,
  ResourceClaimConsumerReference,
  ResourceClaimStatus,
  ResourceClaimTemplate,
} from "@sagong/api/gen/resource-v1";
import {
  canBeReserved,
  CLAIM_FINALIZER,
  claimNameOf,
  consumerOf,
  noLongerNeedsClaims,
  isClaimOwnedBy,
  isReservedFor,
} from "@sagong/api/types";
import { controllerOf, controllerRef, isBeingDeleted } from "@sagong/client/controller";

/**
 * Annotation on a claim that was created for a pod. Holds the entry's name from the pod's
 * `spec.resourceClaims`.
 */
export const POD_CLAIM_NAME = "resource.kubernetes.io/pod-claim-name";
/**
 * Maximum length of the base name. Leaves room for the generated suffix in a name of 63 characters.
 */
const MAX_BASE = 57;

export interface MissingClaim {
  readonly entry: PodResourceClaim;
  /** The claim, if it was already created but is not in the pod's status yet. */
  readonly made: ResourceClaim | undefined;
}

/**
 * Finds the pod's claim entries that still need a claim from a template, or whose claim exists but
 * is not in the pod's status.
 */
export function findMissingClaims(
  pod: Pod,
  /** Existing claims that the pod owns. */
  owned: readonly ResourceClaim[],
): readonly MissingClaim[] {
  if (isBeingDeleted(pod) || noLongerNeedsClaims(pod)) return [];
  return (pod.spec?.resourceClaims ?? []).flatMap((entry) => {
    if (!entry.resourceClaimTemplateName) return [];
    const known = claimNameOf(pod, entry);
    if (known.kind === "not-needed") return [];
    const name = known.kind === "named" ? known.name : undefined;
    if (owned.some(({ metadata }) => metadata.name === name)) return [];
    const made = owned.find((one) => one.metadata.annotations?.[POD_CLAIM_NAME] === entry.name);
    return [{ entry, made }];
  });
}

export function claimFromTemplate(
  pod: Stored<Pod>,
  { name }: PodResourceClaim,
  { spec: { metadata = {}, spec } }: ResourceClaimTemplate,
): ResourceClaim {
  return {
    metadata: {
      namespace: pod.metadata.namespace,
      generateName: baseName(pod.metadata.name, name),
      labels: metadata.labels,
      annotations: { ...metadata.annotations, [POD_CLAIM_NAME]: name },
      ownerReferences: [controllerRef(pod, { apiVersion: "v1", kind: "Pod" })],
    },
    spec,
  };
}

/**
 * Base name with both the pod's and the claim's name. If it is too long, both are shortened in
 * proportion.
 */
function baseName(podName: string, claimName: string): string {
  const whole = `${podName}-${claimName}-`;
  if (whole.length <= MAX_BASE) return whole;
  const cut = (text: string): string =>
    text.slice(0, Math.floor((text.length * MAX_BASE) / whole.length));
  return `${cut(podName)}-${cut(claimName)}`;
}

/** The pod's status entries, updated with the new claims. */
export function claimStatuses(
  { status }: Pod,
  made: readonly PodResourceClaimStatus[],
): readonly PodResourceClaimStatus[] {
  const known = status?.resourceClaimStatuses ?? [];
  return [...known.filter(({ name }) => !made.some((one) => one.name === name)), ...made];
}

/** The claim's status with the pod added to `reservedFor`. Undefined if no change is needed. */
export function reserveForPod(claim: ResourceClaim, pod: Pod): ResourceClaimStatus | undefined {
  // For a pod without a node the scheduler makes the reservation.
  if (!pod.spec?.nodeName || isBeingDeleted(pod) || noLongerNeedsClaims(pod)) return undefined;
  if (!claim.status?.allocation || isReservedFor(claim, pod) || !canBeReserved(claim))
    return undefined;
  const { reservedFor = [] } = claim.status;
  return { ...claim.status, reservedFor: [...reservedFor, consumerOf(pod)] };
}

export interface ClaimPlan {
  /** New status. Undefined if it stays unchanged. */
  readonly status?: ResourceClaimStatus;
  readonly finalizers?: readonly string[];
  readonly isDeleted: boolean;
}

/**
 * Plans the next step of a claim. Users that are gone are removed. A claim without users loses its
 * devices. The scheduler sets the finalizer before it allocates devices; the finalizer is therefore
 * only removed together with an allocation, or from a claim that is being deleted.
 */
export function planClaim(
  claim: ResourceClaim,
  {
    isUsing,
    owner,
  }: {
    readonly isUsing: (consumer: ResourceClaimConsumerReference) => boolean;
    /** The pod with the name of the claim's owner, if it is known. */
    readonly owner: Pod | undefined;
  },
): ClaimPlan {
  const { reservedFor = [], allocation } = claim.status ?? {};
  const users = reservedFor.filter(isUsing);
  const { finalizers = [] } = claim.metadata;
  const isUnused = users.length === 0;
  const isDeallocated =
    isUnused &&
    finalizers.includes(CLAIM_FINALIZER) &&
    (reservedFor.length > 0 || isBeingDeleted(claim));
  const isMade = controllerOf(claim)?.kind === "Pod";
  const isOwnerDone =
    owner !== undefined && (!isClaimOwnedBy(claim, owner) || noLongerNeedsClaims(owner));
  const hasChanged = users.length < reservedFor.length || (isDeallocated && allocation);
  return {
    ...(hasChanged ? { status: isDeallocated ? {} : { ...claim.status, reservedFor: users } } : {}),
    ...(isDeallocated ? { finalizers: finalizers.filter((one) => one !== CLAIM_FINALIZER) } : {}),
    isDeleted: isUnused && isMade && isOwnerDone && !isBeingDeleted(claim),
  };
}
