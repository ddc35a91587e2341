/** Creates and updates the volume claims of a stateful set's pods. */
import { isApiError, keyOf, keyText, PERSISTENT_VOLUME_CLAIMS, type Stored } from "@sagong/api";
import type { StatefulSet } from "@sagong/api/gen/apps-v1";
import type { Pod } from "@sagong/api/gen/core-v1";
import { errorText } from "@sagong/base";
import { type ControllerContext, patchIfUnchanged } from "@sagong/client/controller";
import { claimsOf, willClaimBeDeleted, newOwnersOf } from "./claims.ts";
import { ordinalOf } from "./identity.ts";

export type RecordSetEvent = (set: StatefulSet, reason: string, message: string) => void;

export class ClaimControl {
  readonly #context: ControllerContext;
  readonly #claims;

  readonly #recordEvent: RecordSetEvent;

  constructor(context: ControllerContext, tell: RecordSetEvent) {
    this.#context = context;
    this.#recordEvent = tell;
    this.#claims = context.informer(PERSISTENT_VOLUME_CLAIMS);
  }

  /**
   * Creates the missing claims of the pod with this ordinal, and records an event for each. Returns
   * false if one of the claims is being deleted. The pod must then wait until that claim is gone.
   */
  async prepare(set: Stored<StatefulSet>, ordinal: number): Promise<boolean> {
    for (const wanted of claimsOf(set, ordinal)) {
      const claim = this.#claims.get(keyText(keyOf(wanted)));
      if (claim && willClaimBeDeleted(set, { claim, ordinal })) return false;
      if (claim) continue;
      try {
        await this.#context.client.create(PERSISTENT_VOLUME_CLAIMS, wanted);
        this.#recordEvent(set, "SuccessfulCreate", `Created claim: ${wanted.metadata.name}`);
      } catch (error) {
        if (isApiError(error, "AlreadyExists")) continue; // The informer has not seen it yet.
        const message = `Error creating claim ${wanted.metadata.name}: ${errorText(error)}`;
        this.#recordEvent(set, "FailedCreate", message);
        throw error;
      }
    }
    return true;
  }

  /** Sets the owners of the pods' claims, which decide when a claim is deleted. */
  async setClaimOwners(set: Stored<StatefulSet>, pods: readonly Stored<Pod>[]): Promise<void> {
    for (const pod of pods) {
      const ordinal = ordinalOf(set, pod) ?? 0;
      for (const { metadata } of claimsOf(set, ordinal)) {
        const claim = this.#claims.get(keyText(keyOf({ metadata })));
        const ownerReferences = claim && newOwnersOf(set, { claim, pod, ordinal });
        if (!ownerReferences) continue;
        const { client } = this.#context;
        await patchIfUnchanged(client, PERSISTENT_VOLUME_CLAIMS, claim, {
          metadata: { ownerReferences },
        });
      }
    }
  }
}
