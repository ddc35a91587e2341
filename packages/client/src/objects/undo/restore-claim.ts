/**
 * Restores a PersistentVolumeClaim. The claim is bound to its former volume if that volume still
 * has the data, and otherwise to another volume.
 */
import { PERSISTENT_VOLUMES } from "@sagong/api";
import type { PersistentVolume, PersistentVolumeClaim } from "@sagong/api/gen/core-v1";
import { BIND_COMPLETED, SELECTED_NODE, STORAGE_PROVISIONER } from "@sagong/api/types";
import type { CurrentObjects } from "./current-objects.ts";
import { withoutIdentity } from "./restore-volume.ts";
import type { RestoredObject } from "./restored-object.ts";

/** Annotations about the binding to the former volume. */
const OF_BINDING: ReadonlySet<string> = new Set([
  BIND_COMPLETED,
  "pv.kubernetes.io/bound-by-controller",
  SELECTED_NODE,
  ...STORAGE_PROVISIONER,
]);

export async function restoreClaim(
  then: PersistentVolumeClaim,
  present: CurrentObjects,
): Promise<RestoredObject<PersistentVolumeClaim>> {
  const annotations = Object.fromEntries(
    Object.entries(then.metadata.annotations ?? {}).filter(([name]) => !OF_BINDING.has(name)),
  );
  const claim = { ...then, metadata: { ...then.metadata, annotations } };
  const { volumeName, ...spec } = then.spec ?? {};
  if (!volumeName) return { object: claim, notes: [] };
  const volume = await present.get(PERSISTENT_VOLUMES, { name: volumeName });
  const fate = volumeOutcomeOf(volume, claim);
  if (fate.kind === "lost") {
    const notes = [
      `its volume ${volumeName} ${fate.why}: the claim gets another volume, without the former data`,
    ];
    return { object: { ...claim, spec }, notes };
  }
  const notes = [`its volume ${volumeName} still has the data, and is bound to it again`];
  return { object: claim, notes, releasedVolume: fate.released };
}

type VolumeOutcome =
  | { readonly kind: "lost"; readonly why: string }
  /**
   * `released` is the volume, modified so that a claim with a new uid can bind it. Undefined if the
   * volume needs no change.
   */
  | { readonly kind: "kept"; readonly released?: PersistentVolume };

function volumeOutcomeOf(
  volume: PersistentVolume | undefined,
  { metadata }: PersistentVolumeClaim,
): VolumeOutcome {
  if (!volume) return { kind: "lost", why: "is gone" };
  if (volume.metadata.deletionTimestamp) return { kind: "lost", why: "is being deleted" };
  const { claimRef, persistentVolumeReclaimPolicy: policy } = volume.spec ?? {};
  if (!claimRef) return { kind: "kept" };
  if (claimRef.name !== metadata.name || claimRef.namespace !== metadata.namespace) {
    return { kind: "lost", why: `belongs to the claim ${claimRef.namespace}/${claimRef.name}` };
  }
  if (!claimRef.uid) return { kind: "kept" };
  if (policy !== "Retain") return { kind: "lost", why: "is deleted with its former claim" };
  const spec = { ...volume.spec, claimRef: withoutIdentity(claimRef) };
  return { kind: "kept", released: { ...volume, spec } };
}
