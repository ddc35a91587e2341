/**
 * Annotations, labels and finalizers of volume snapshots (kubernetes-csi/external-snapshotter
 * pkg/utils). The sidecars of CSI drivers use the same names.
 */
import type { VolumeSnapshot } from "../gen/snapshot-v1.ts";

const PREFIX = "snapshot.storage.kubernetes.io/";

/** Marks the default class, which applies to snapshots without a class. */
export const DEFAULT_CLASS: string = `${PREFIX}is-default-class`;
/** Marks a VolumeSnapshotContent whose snapshot is being deleted. */
export const BEING_DELETED: string = `${PREFIX}volumesnapshot-being-deleted`;
/** Marks a VolumeSnapshotContent whose creation the driver has not confirmed yet. */
export const BEING_CREATED: string = `${PREFIX}volumesnapshot-being-created`;
/** VolumeSnapshotContent annotations that name the secret for deleting the snapshot. */
export const SECRET_NAME: string = `${PREFIX}deletion-secret-name`;
export const SECRET_NAMESPACE: string = `${PREFIX}deletion-secret-namespace`;

/** The label on a VolumeSnapshotContent that exists on only one node. */
export const MANAGED_BY: string = `${PREFIX}managed-by`;

/** The finalizer on a VolumeSnapshotContent that belongs to a snapshot. */
export const CONTENT_PROTECTION: string = `${PREFIX}volumesnapshotcontent-bound-protection`;
/** Finalizer of a snapshot whose content is deleted together with it. */
export const BOUND_PROTECTION: string = `${PREFIX}volumesnapshot-bound-protection`;
/** Finalizer of a snapshot that can be the source of a claim. */
export const SOURCE_PROTECTION: string = `${PREFIX}volumesnapshot-as-source-protection`;
/** The finalizer on a claim while it is being snapshotted. */
export const CLAIM_AS_SOURCE: string = `${PREFIX}pvc-as-source-protection`;

/**
 * Returns the name of the snapshot's VolumeSnapshotContent, which either exists or will be created.
 */
export function contentNameOf({ metadata, spec, status }: VolumeSnapshot): string {
  return (
    status?.boundVolumeSnapshotContentName ??
    spec.source.volumeSnapshotContentName ??
    `snapcontent-${metadata.uid}`
  );
}
