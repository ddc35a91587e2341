/**
 * Plans the expansion of a claim that requests more storage than it has
 * (pkg/controller/volume/expand). Pure.
 */
import type {
  PersistentVolume,
  PersistentVolumeClaim,
  PersistentVolumeClaimStatus,
} from "@sagong/api/gen/core-v1";
import {
  amountOf,
  LOCAL_PROVISIONER,
  PROVISIONED_BY,
  withoutResizeStatus,
} from "@sagong/api/types";
import type { ClaimEvent } from "./plan.ts";

export type ExpansionPlan =
  | { readonly kind: "nothing" }
  /**
   * The volume's size is updated before the claim's, so that the volume is never smaller than the
   * claim says.
   */
  | { readonly kind: "grow-volume"; readonly storage: string }
  | { readonly kind: "grow-claim"; readonly status: PersistentVolumeClaimStatus }
  | { readonly kind: "wait"; readonly event: ClaimEvent };

export const EXPANDED: ClaimEvent = {
  type: "Normal",
  reason: "VolumeResizeSuccessful",
  message: "Resize volume succeeded",
};

export function planExpansion(
  { spec, status }: PersistentVolumeClaim,
  volume: PersistentVolume,
): ExpansionPlan {
  const storage = spec?.resources?.requests?.["storage"] ?? "0";
  const wanted = amountOf(storage);
  if (status?.phase !== "Bound" || wanted <= amountOf(status.capacity?.["storage"]))
    return { kind: "nothing" };
  const isGrown = wanted <= amountOf(volume.spec?.capacity?.["storage"]);
  // A local folder can use the whole disk, so only the recorded size grows.
  if (volume.metadata.annotations?.[PROVISIONED_BY] === LOCAL_PROVISIONER) {
    if (!isGrown) return { kind: "grow-volume", storage };
    const capacity = { ...status.capacity, storage };
    return { kind: "grow-claim", status: { ...withoutResizeStatus(status), capacity } };
  }
  // The node has to do the rest.
  if (isGrown) return { kind: "nothing" };
  const message =
    "Ignoring the PVC: didn't find a plugin capable of expanding the volume; waiting for an external controller to process this PVC.";
  return { kind: "wait", event: { type: "Normal", reason: "ExternalExpanding", message } };
}
