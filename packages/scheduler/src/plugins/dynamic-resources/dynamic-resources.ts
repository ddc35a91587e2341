/**
 * Schedules pods on nodes that have devices for their claims (kube-scheduler's DynamicResources).
 * Pure.
 */
import type { Stored } from "@sagong/api";
import type { Node, Pod } from "@sagong/api/gen/core-v1";
import type { AllocationResult, ResourceClaim } from "@sagong/api/gen/resource-v1";
import { matchesTerm } from "@sagong/api/selectors";
import { canBeReserved, claimsOfPod, isClaimOwnedBy, isReservedFor } from "@sagong/api/types";
import type { DeviceView } from "../../framework/cluster-view.ts";
import type { FilterPlugin, Refusal } from "../../framework/plugin.ts";
import {
  allocateDevices,
  type Allocation,
  type DeviceInventory,
  MAX_STEPS,
} from "./allocate-devices.ts";
import { indexPoolsByNode } from "./device-pools.ts";
import { ClaimError, requestAlternativesOf } from "./device-request.ts";
import {
  classOfResource,
  type ExtendedClaim,
  extendedClaimName,
  extendedResourcesOf,
  planExtendedClaim,
} from "./extended-resources.ts";

const refusal = (reason: string): Refusal => ({ reasons: [reason], resolvable: false });
const ELSEWHERE = refusal("resourceclaim not available on the node");
const ABANDONED = refusal("resourceclaim of an earlier attempt is being deleted");

export const dynamicResources: FilterPlugin = {
  name: "DynamicResources",
  helpedBy: ["node-added", "node-labels", "node-allocatable", "devices-changed"],
  rejects: ({ pod }, { devices }) => {
    if (!usesClaims(pod, devices)) return undefined;
    const found = claimsOf(pod, devices);
    if ("problem" in found) return found.problem;
    for (const claim of found.claims) {
      const why = describeClaimProblem(claim, pod, devices);
      if (why !== undefined) return why;
    }
    return undefined;
  },
  filter: ({ pod }, { devices }) => {
    if (!usesClaims(pod, devices)) return undefined;
    if (findAbandonedClaim(pod, devices)) return () => ABANDONED;
    const found = claimsOf(pod, devices);
    if ("problem" in found) return () => refusal(found.problem);
    const { claims } = found;
    const supply = deviceInventoryOf(devices);
    return ({ node }) => {
      if (!claims.every((claim) => isAllocationAccessible(claim, node))) return ELSEWHERE;
      const extended = planExtendedClaim(pod, node, devices);
      const allocation = allocate(claims.concat(extended?.claim ?? []), node, supply);
      if (allocation.kind === "invalid") return { ...refusal(allocation.reason), isFatal: true };
      return allocation.kind === "refused" ? refusal(allocation.reason) : undefined;
    };
  },
};

export interface PlacedClaim {
  readonly claim: Stored<ResourceClaim>;
  /** New allocation. Undefined if the claim already has its devices. */
  readonly allocation: AllocationResult | undefined;
  /** Set for the claim of extended resources, which the scheduler creates. */
  readonly requestMappings?: ExtendedClaim["requestMappings"];
}

/**
 * The claims of a pod on this node, with their new allocations. Undefined if the node lacks the
 * devices.
 */
export function allocateClaimsOnNode(
  pod: Pod,
  node: Stored<Node>,
  devices: DeviceView,
): readonly PlacedClaim[] | undefined {
  const found = claimsOf(pod, devices);
  if ("problem" in found) return undefined;
  const extended = planExtendedClaim(pod, node, devices);
  const all = found.claims.map((claim) => ({ claim })).concat(extended ?? []);
  const allocation = allocate(
    all.map(({ claim }) => claim),
    node,
    deviceInventoryOf(devices),
  );
  if (allocation.kind !== "allocated") return undefined;
  const results = allocation.results.values();
  return all.map((one) => ({
    ...one,
    allocation: isAllocated(one.claim) ? undefined : results.next().value,
  }));
}

/**
 * Finds claims that no other pod uses and whose devices only some nodes can access. Releasing these
 * claims may let the pod fit on another node.
 */
export function findBlockingClaims(pod: Pod, devices: DeviceView): readonly ResourceClaim[] {
  const found = claimsOf(pod, devices);
  if ("problem" in found) return [];
  return found.claims.filter(
    ({ status }) =>
      status?.allocation?.nodeSelector !== undefined &&
      (status.reservedFor ?? []).every(({ uid }) => uid === pod.metadata.uid),
  );
}

/** The claim of extended resources from an attempt that did not bind the pod. */
export function findAbandonedClaim(pod: Pod, devices: DeviceView): ResourceClaim | undefined {
  const claim = devices.claim(pod.metadata.namespace, extendedClaimName(pod));
  return claim && isClaimOwnedBy(claim, pod) ? claim : undefined;
}

export function usesClaims(pod: Pod, devices: DeviceView): boolean {
  if (pod.spec?.resourceClaims?.length || pod.status?.extendedResourceClaimStatus) return true;
  return extendedResourcesOf(pod).some((name) => classOfResource(name, devices) !== undefined);
}

function claimsOf(
  pod: Pod,
  devices: DeviceView,
): ReturnType<typeof claimsOfPod<Stored<ResourceClaim>>> {
  return claimsOfPod(pod, (name) => devices.claim(pod.metadata.namespace, name));
}

function isAllocated({ status }: ResourceClaim): boolean {
  return status?.allocation !== undefined;
}

/** Describes a problem with the claim that rules out all nodes. */
function describeClaimProblem(
  claim: ResourceClaim,
  pod: Pod,
  devices: DeviceView,
): string | undefined {
  if (isAllocated(claim))
    return canBeReserved(claim) || isReservedFor(claim, pod) ? undefined : "resourceclaim in use";
  const { namespace, name, uid = "" } = claim.metadata;
  if (devices.isBeingAllocated(uid))
    return `resource claim ${namespace}/${name} is in the process of being allocated`;
  try {
    requestAlternativesOf(claim, (one) => devices.deviceClass(one));
    return undefined;
  } catch (error) {
    if (error instanceof ClaimError) return error.message;
    throw error;
  }
}

function deviceInventoryOf(devices: DeviceView): DeviceInventory {
  return {
    poolsOf: indexPoolsByNode(devices.slices()),
    classOf: (name) => devices.deviceClass(name),
    taintRules: devices.taintRules(),
    taken: devices.taken(),
    budget: { steps: MAX_STEPS },
  };
}

function allocate(
  claims: readonly ResourceClaim[],
  node: Stored<Node>,
  supply: DeviceInventory,
): Allocation | { readonly kind: "invalid"; readonly reason: string } {
  const open = claims.filter((claim) => !isAllocated(claim));
  if (open.length === 0) return { kind: "allocated", results: [] };
  try {
    return allocateDevices(open, node, supply);
  } catch (error) {
    if (error instanceof ClaimError) return { kind: "invalid", reason: error.message };
    throw error;
  }
}

function isAllocationAccessible({ status }: ResourceClaim, node: Node): boolean {
  const terms = status?.allocation?.nodeSelector?.nodeSelectorTerms;
  return !terms || terms.some((term) => matchesTerm(term, node));
}
