/** Assigns a pod's volume claims to the selected node before the pod is bound. */
import { keyOf, PERSISTENT_VOLUME_CLAIMS, type Stored } from "@sagong/api";
import type { Node, Pod } from "@sagong/api/gen/core-v1";
import { findVolume, SELECTED_NODE } from "@sagong/api/types";
import type { ObjectClient } from "@sagong/client";
import type { StorageView } from "./framework/cluster-view.ts";
import { isProvisionedByNode, unboundClaims } from "./plugins/volume-binding/volume-binding.ts";

export interface ClaimDependencies {
  readonly client: ObjectClient;
  readonly storage: StorageView;
  readonly signal: AbortSignal;
}

/**
 * Writes the selected node to the pod's unbound claims. Returns false if the pod must wait until
 * the controller has bound existing volumes. Rejects if a claim has changed since the decision,
 * because the claim may have been assigned to another pod's node.
 */
export async function bindVolumes(
  pod: Pod,
  node: Stored<Node>,
  { client, storage, signal }: ClaimDependencies,
): Promise<boolean> {
  const nodeName = node.metadata.name;
  let isReady = true;
  for (const claim of unboundClaims(pod, storage)) {
    const { uid, resourceVersion, annotations } = claim.metadata;
    if (annotations?.[SELECTED_NODE] !== nodeName) {
      const metadata = { uid, resourceVersion, annotations: { [SELECTED_NODE]: nodeName } };
      const options = { type: "merge", signal } as const;
      await client.patch(PERSISTENT_VOLUME_CLAIMS, keyOf(claim), { metadata }, options);
    }
    if (!isProvisionedByNode(claim, storage) || findVolume(claim, storage.volumes(), node))
      isReady = false;
  }
  return isReady;
}
