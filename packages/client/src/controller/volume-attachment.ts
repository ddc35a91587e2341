/**
 * Names and rules for attaching CSI volumes to nodes. The controller and the node agent both use
 * them.
 */
import { createHash } from "node:crypto";
import type { CSIDriver } from "@sagong/api/gen/storage-v1";

export interface VolumeId {
  readonly driver: string;
  readonly handle: string;
}

/**
 * Name of the VolumeAttachment. Kubernetes uses the same name, so its own components can replace
 * either the controller or the node agent.
 */
export function attachmentName({ driver, handle }: VolumeId, nodeName: string): string {
  return `csi-${createHash("sha256").update(`${handle}${driver}${nodeName}`).digest("hex")}`;
}

/** Whether the driver's volumes must be attached. True for a driver without a CSIDriver object. */
export function isAttachable(driver: CSIDriver | undefined): boolean {
  return driver?.spec.attachRequired !== false;
}

/** The volume's name in a node's status. */
export function uniqueVolumeName({ driver, handle }: VolumeId): string {
  return `kubernetes.io/csi/${driver}^${handle}`;
}
