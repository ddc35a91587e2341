/** Restores volumes and snapshot contents so that a new claim or snapshot with the former name can use them. */
import { type ObjectKey, PERSISTENT_VOLUME_CLAIMS, VOLUME_SNAPSHOTS } from "@sagong/api";
import type { ObjectReference, PersistentVolume } from "@sagong/api/gen/core-v1";
import type { VolumeSnapshotContent } from "@sagong/api/gen/snapshot-v1";
import type { CurrentObjects } from "./current-objects.ts";
import type { RestoredObject } from "./restored-object.ts";

export async function restoreVolume(
  then: PersistentVolume,
  present: CurrentObjects,
): Promise<RestoredObject<PersistentVolume>> {
  const { claimRef, persistentVolumeReclaimPolicy: policy } = then.spec ?? {};
  const notes =
    policy === "Delete"
      ? ["its storage may have been deleted with it: check before a pod uses it"]
      : [];
  if (!claimRef) return { object: then, notes };
  const claim = await present.get(PERSISTENT_VOLUME_CLAIMS, keyOfReference(claimRef));
  const reference = claim?.metadata.uid === claimRef.uid ? claimRef : withoutIdentity(claimRef);
  return { object: { ...then, spec: { ...then.spec, claimRef: reference } }, notes };
}

export async function restoreSnapshotContent(
  then: VolumeSnapshotContent,
  present: CurrentObjects,
): Promise<RestoredObject<VolumeSnapshotContent>> {
  const { volumeSnapshotRef } = then.spec;
  const snapshot = await present.get(VOLUME_SNAPSHOTS, keyOfReference(volumeSnapshotRef));
  if (snapshot?.metadata.uid === volumeSnapshotRef.uid) return { object: then, notes: [] };
  const spec = { ...then.spec, volumeSnapshotRef: withoutIdentity(volumeSnapshotRef) };
  return { object: { ...then, spec }, notes: [] };
}

/** The reference without a uid, so that any object with the same name matches. */
export function withoutIdentity({
  uid: _uid,
  resourceVersion: _version,
  ...reference
}: ObjectReference): ObjectReference {
  return reference;
}

function keyOfReference({ namespace, name = "" }: ObjectReference): ObjectKey {
  return { namespace, name };
}
