/**
 * Allocates devices for a pod's resource claims (kube-scheduler's Reserve, PreBind and Unreserve of
 * DynamicResources). The devices are reserved in memory with the decision, written before the pod
 * is bound, and released if the binding fails.
 *
 * CR1 A claim whose pod has a node keeps its devices.
 */
import {
  ifFound,
  isApiError,
  keyOf,
  PODS,
  RESOURCE_CLAIMS as CLAIMS,
  type Stored,
} from "@sagong/api";
import type { Node, Pod } from "@sagong/api/gen/core-v1";
import type { ResourceClaim } from "@sagong/api/gen/resource-v1";
import { CLAIM_FINALIZER, consumerOf, isReservedFor } from "@sagong/api/types";
import type { Logger } from "@sagong/base";
import type { ObjectClient } from "@sagong/client";
import { deleteByUid } from "@sagong/client/controller";
import type { AllocatedDevices } from "./allocated-devices.ts";
import { podKey } from "./framework/pod-info.ts";
import {
  findAbandonedClaim,
  findBlockingClaims,
  type PlacedClaim,
  allocateClaimsOnNode,
  usesClaims,
} from "./plugins/dynamic-resources/dynamic-resources.ts";

export interface ReserverDependencies {
  readonly client: ObjectClient;
  readonly logger: Logger;
  readonly ledger: AllocatedDevices;
}

/** Maximum number of write attempts. Pods that share a claim can write to it at the same time. */
const MAX_ATTEMPTS = 8;

export class ResourceClaimReserver {
  readonly #dependencies: ReserverDependencies;
  readonly #placed = new Map<string, PlacedClaim[]>();

  constructor(dependencies: ReserverDependencies) {
    this.#dependencies = dependencies;
  }

  /**
   * Reserves the devices in memory once a node is chosen for the pod. Other pods can then no longer
   * get these devices.
   */
  reserve(pod: Pod, node: Stored<Node> | undefined): void {
    const { ledger } = this.#dependencies;
    if (!usesClaims(pod, ledger) || !node) return;
    const placed = [...(allocateClaimsOnNode(pod, node, ledger) ?? [])];
    for (const { claim, allocation } of placed)
      if (allocation) ledger.assume(claim.metadata.uid, allocation);
    this.#placed.set(podKey(pod), placed);
  }

  /** Writes the allocations and reservations. Rejects after a conflict. */
  async preBind(pod: Pod, signal: AbortSignal): Promise<void> {
    const all = this.#placed.get(podKey(pod));
    if (!all) return;
    for (const [i, placed] of all.entries())
      if (placed.requestMappings) all[i] = await this.#createClaim(placed, signal);
    for (const placed of all) await this.#writeReservation(pod, placed, signal);
    await this.#writeExtendedStatus(
      pod,
      all.find((one) => one.requestMappings),
      signal,
    );
  }

  /** Drops a bound pod's in-memory reservations, because its claims now record them. */
  postBind(pod: Pod): void {
    this.#placed.delete(podKey(pod));
  }

  /** Releases the devices of a pod that was not bound. */
  async unreserve(pod: Pod): Promise<void> {
    const placed = this.#placed.get(podKey(pod)) ?? [];
    this.#placed.delete(podKey(pod));
    for (const { claim } of placed) await this.#release(pod, claim);
    for (const { claim, allocation } of placed)
      if (allocation) this.#dependencies.ledger.forget(claim.metadata.uid);
  }

  /**
   * Releases the devices of a pod that fits on no node. Its claims may hold devices on a node that
   * cannot run the pod, and those devices rule out all other nodes.
   */
  async deallocateBlockingClaims(pod: Pod): Promise<void> {
    const { client, ledger } = this.#dependencies;
    for (const claim of findBlockingClaims(pod, ledger)) await this.#release(pod, claim);
    const abandoned = findAbandonedClaim(pod, ledger);
    if (!abandoned || (await this.#isBound(pod))) return;
    await this.#release(pod, abandoned);
    await deleteByUid(client, CLAIMS, abandoned);
  }

  /** Stores the claim of extended resources, and moves its reserved devices to its new UID. */
  async #createClaim(placed: PlacedClaim, signal: AbortSignal): Promise<PlacedClaim> {
    const { client, ledger } = this.#dependencies;
    const { uid, resourceVersion: _none, ...metadata } = placed.claim.metadata;
    const claim = await client.create(CLAIMS, { ...placed.claim, metadata }, { signal });
    if (placed.allocation) ledger.assume(claim.metadata.uid, placed.allocation);
    ledger.forget(uid);
    return { ...placed, claim };
  }

  /** Tells the node which container gets which devices, or removes an earlier attempt's entry. */
  async #writeExtendedStatus(
    pod: Pod,
    placed: PlacedClaim | undefined,
    signal: AbortSignal,
  ): Promise<void> {
    if (!placed && !pod.status?.extendedResourceClaimStatus) return;
    const extendedResourceClaimStatus = placed
      ? { resourceClaimName: placed.claim.metadata.name, requestMappings: placed.requestMappings }
      : null;
    const patch = { metadata: { uid: pod.metadata.uid }, status: { extendedResourceClaimStatus } };
    const options = { type: "merge", subresource: "status", signal } as const;
    await this.#dependencies.client.patch(PODS, keyOf(pod), patch, options);
  }

  /** A binding may have succeeded although its response was lost. */
  async #isBound(pod: Pod): Promise<boolean> {
    const known = await ifFound(this.#dependencies.client.get(PODS, keyOf(pod)));
    return known?.metadata.uid === pod.metadata.uid && Boolean(known?.spec?.nodeName);
  }

  async #writeReservation(
    pod: Pod,
    { claim, allocation }: PlacedClaim,
    signal: AbortSignal,
  ): Promise<void> {
    const { client } = this.#dependencies;
    let latest = claim;
    for (let attempt = 1; ; attempt++) {
      try {
        if (isReservedFor(latest, pod)) return;
        const { uid, finalizers = [] } = latest.metadata;
        if (allocation && !finalizers.includes(CLAIM_FINALIZER)) {
          const { resourceVersion } = latest.metadata;
          const metadata = { uid, resourceVersion, finalizers: [...finalizers, CLAIM_FINALIZER] };
          const options = { type: "merge", signal } as const;
          latest = await client.patch(CLAIMS, keyOf(claim), { metadata }, options);
        }
        const reservedFor = [...(latest.status?.reservedFor ?? []), consumerOf(pod)];
        const status = { ...(allocation ? { allocation } : {}), reservedFor };
        const metadata = { uid, resourceVersion: latest.metadata.resourceVersion };
        const options = { type: "merge", subresource: "status", signal } as const;
        await client.patch(CLAIMS, keyOf(claim), { metadata, status }, options);
        return;
      } catch (error) {
        if (!isApiError(error, "Conflict") || attempt === MAX_ATTEMPTS) throw error;
        latest = await client.get(CLAIMS, keyOf(claim), { signal });
        const isAsDecided = Boolean(latest.status?.allocation) === !allocation;
        if (latest.metadata.uid !== claim.metadata.uid || !isAsDecided) throw error;
      }
    }
  }

  /**
   * Removes the pod from the claim's users. If there are no other users, the claim loses its
   * devices.
   */
  async #release(pod: Pod, claim: ResourceClaim): Promise<void> {
    const { client, logger } = this.#dependencies;
    try {
      if (await this.#isBound(pod)) return;
      const latest = await ifFound(client.get(CLAIMS, keyOf(claim)));
      if (!latest?.status?.allocation || latest.metadata.uid !== claim.metadata.uid) return;
      const { uid, resourceVersion } = latest.metadata;
      const others = (latest.status.reservedFor ?? []).filter(
        (one) => one.uid !== pod.metadata.uid,
      );
      const status =
        others.length > 0
          ? { reservedFor: others }
          : { reservedFor: null, allocation: null, devices: null };
      const patch = { metadata: { uid, resourceVersion }, status };
      const options = { type: "merge", subresource: "status" } as const;
      await client.patch(CLAIMS, keyOf(claim), patch, options);
    } catch (error) {
      if (!isApiError(error, "Conflict", "NotFound")) throw error;
      logger.debug("claim was changed by another client", { claim: claim.metadata.name });
    }
  }
}
