/** Records on a claim that it is backed up, so that its node goes on while it has no pod. Pure. */
import type { PersistentVolume, PersistentVolumeClaim, Pod } from "@sagong/api/gen/core-v1";
import {
  hasEnded,
  LOCAL_PROVISIONER,
  nodeOfVolume,
  PROVISIONED_BY,
  SELECTED_NODE,
} from "@sagong/api/types";
import { BACKUP, BACKUP_RESTORE, RESTORE_ONLY } from "../annotations/index.ts";

type Annotations = Readonly<Record<string, string | null>>;

/** `pods` are all pods that name the claim. Returns the annotations that must change, if any. */
export function planBackupAnnotations(
  claim: PersistentVolumeClaim,
  volume: PersistentVolume,
  pods: readonly Pod[],
): Annotations | undefined {
  if (volume.metadata.annotations?.[PROVISIONED_BY] !== LOCAL_PROVISIONER) return undefined;
  const wanted = wantedAnnotations(volume, pods);
  const { annotations = {} } = claim.metadata;
  const isSet = Object.entries(wanted).every(
    ([key, value]) => (annotations[key] ?? null) === value,
  );
  return isSet ? undefined : wanted;
}

function wantedAnnotations(volume: PersistentVolume, pods: readonly Pod[]): Annotations {
  const asking = pods
    .filter(({ metadata }) => (metadata.annotations?.[BACKUP] ?? RESTORE_ONLY) !== RESTORE_ONLY)
    .map(({ metadata }) => metadata)
    .toSorted((a, b) => (a.creationTimestamp ?? "").localeCompare(b.creationTimestamp ?? ""));
  const { annotations } =
    asking.findLast((one) => one.annotations?.[BACKUP_RESTORE]) ?? asking.at(-1) ?? {};
  if (annotations)
    return {
      [BACKUP]: annotations[BACKUP] ?? null,
      [BACKUP_RESTORE]: annotations[BACKUP_RESTORE] ?? null,
      // This node may read the Secret.
      [SELECTED_NODE]: nodeOfVolume(volume) ?? null,
    };
  // A single pod that somebody runs beside a stopped service does not end the backups.
  const isDeclined = pods.some((pod) => !hasEnded(pod) && pod.metadata.ownerReferences?.length);
  return isDeclined ? { [BACKUP]: null, [BACKUP_RESTORE]: null } : {};
}
