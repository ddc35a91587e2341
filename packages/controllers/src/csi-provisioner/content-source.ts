/**
 * Chooses the initial content of a claim's new volume: a snapshot, or a copy of another claim's
 * volume. If the source is not usable yet, the reason is worded as in
 * kubernetes-csi/external-provisioner. Pure.
 */
import { VOLUME_SNAPSHOTS } from "@sagong/api";
import type { PersistentVolume, PersistentVolumeClaim } from "@sagong/api/gen/core-v1";
import { ControllerCapability, VolumeContentSource } from "@sagong/api/gen/grpc/csi";
import type { VolumeSnapshot, VolumeSnapshotContent } from "@sagong/api/gen/snapshot-v1";
import type { StorageClass } from "@sagong/api/gen/storage-v1";
import { toWholeUnits } from "@sagong/api/meta";
import { isBoundTo, selectsVolumes } from "@sagong/api/types";
import { isBeingDeleted } from "@sagong/client/controller";

export interface ContentObservation {
  readonly claim: PersistentVolumeClaim;
  readonly storageClass: StorageClass;
  /** Objects that the claim refers to; undefined if they do not exist. */
  readonly snapshot: VolumeSnapshot | undefined;
  readonly content: VolumeSnapshotContent | undefined;
  readonly sourceClaim: PersistentVolumeClaim | undefined;
  readonly sourceVolume: PersistentVolume | undefined;
}

export type ContentPlan =
  | { readonly kind: "empty" }
  | {
      readonly kind: "filled";
      readonly source: VolumeContentSource;
      /** Value of `ControllerCapability` that the driver must have. */
      readonly capability: number;
      readonly lacking: string;
    }
  /** Another program fills the volume (volume populators). */
  | { readonly kind: "other" }
  /** Provisioning waits until one of the objects changes. */
  | { readonly kind: "wait"; readonly why: string };

export function planContent(observation: ContentObservation): ContentPlan {
  const { dataSource, dataSourceRef } = observation.claim.spec ?? {};
  if (selectsVolumes(observation.claim))
    return { kind: "wait", why: "a claim with a selector gets no new volume" };
  if (dataSourceRef?.namespace)
    return { kind: "wait", why: "data sources of other namespaces are not supported" };
  if (!dataSource) return { kind: dataSourceRef ? "other" : "empty" };
  const { kind, name, apiGroup = "" } = dataSource;
  const isSnapshot = kind === VOLUME_SNAPSHOTS.kind && apiGroup === VOLUME_SNAPSHOTS.group;
  const isClaim = kind === "PersistentVolumeClaim" && apiGroup === "";
  if (!isSnapshot && !isClaim) return { kind: "other" };
  const found = isSnapshot ? snapshotHandle(observation, name) : volumeHandle(observation, name);
  if ("why" in found) {
    const why = `error getting handle for DataSource Type ${kind} by Name ${name}: ${found.why}`;
    return { kind: "wait", why };
  }
  const { handle } = found;
  return isSnapshot
    ? {
        kind: "filled",
        source: VolumeContentSource.create({ snapshot: { snapshotId: handle } }),
        capability: ControllerCapability.CREATE_DELETE_SNAPSHOT,
        lacking:
          "CSI driver does not support snapshot restore: controller CREATE_DELETE_SNAPSHOT capability is not reported",
      }
    : {
        kind: "filled",
        source: VolumeContentSource.create({ volume: { volumeId: handle } }),
        capability: ControllerCapability.CLONE_VOLUME,
        lacking:
          "CSI driver does not support clone operations: controller CLONE_VOLUME capability is not reported",
      };
}

type HandleLookup = { readonly handle: string } | { readonly why: string };

function snapshotHandle(
  { claim, storageClass, snapshot, content }: ContentObservation,
  name: string,
): HandleLookup {
  if (!snapshot)
    return {
      why: `error getting snapshot ${name} from api server: volumesnapshots.snapshot.storage.k8s.io "${name}" not found`,
    };
  if (isBeingDeleted(snapshot)) return { why: `snapshot ${name} is being deleted` };
  const {
    boundVolumeSnapshotContentName: contentName,
    readyToUse,
    restoreSize,
  } = snapshot.status ?? {};
  if (contentName === undefined)
    return { why: `snapshot ${name} not bound to any VolumeSnapshotContent` };
  if (!content) return { why: `error getting snapshotcontent ${contentName} for snapshot ${name}` };
  if (content.spec.volumeSnapshotRef.uid !== snapshot.metadata.uid)
    return {
      why: `snapshotcontent ${contentName} for snapshot ${name} is bound to a different snapshot`,
    };
  if (content.spec.driver !== storageClass.provisioner)
    return {
      why: `snapshotcontent ${contentName} for snapshot ${name} is handled by a different CSI driver than requested by StorageClass ${storageClass.metadata.name}`,
    };
  if (!readyToUse) return { why: `snapshot ${name} is not Ready` };
  const handle = content.status?.snapshotHandle;
  if (handle === undefined) return { why: `snapshot handle ${name} is not available` };
  const [wanted, least] = [sizeOf(claim), toWholeUnits(restoreSize ?? "0")];
  if (wanted < least)
    return {
      why: `requested volume size ${wanted} is less than the size ${least} for the source snapshot ${name}`,
    };
  const [mode, sourceMode] = [modeOf(claim), content.spec.sourceVolumeMode ?? modeOf(claim)];
  if (mode !== sourceMode && content.metadata.annotations?.[MODE_CHANGE] !== "true")
    return {
      why: `requested volume ${claim.metadata.namespace}/${claim.metadata.name} modifies the mode of the source volume but does not have permission to do so. ${MODE_CHANGE} annotation is not present on snapshotcontent ${contentName}`,
    };
  return { handle };
}

const MODE_CHANGE = "snapshot.storage.kubernetes.io/allow-volume-mode-change";

function volumeHandle(
  { claim, storageClass, sourceClaim, sourceVolume }: ContentObservation,
  name: string,
): HandleLookup {
  if (!sourceClaim)
    return {
      why: `error getting PVC ${name} (namespace "${claim.metadata.namespace}") from api server: persistentvolumeclaim "${name}" not found`,
    };
  const { phase } = sourceClaim.status ?? {};
  if (phase !== "Bound")
    return { why: `the PVC DataSource ${name} must have a status of Bound.  Got ${phase}` };
  if (isBeingDeleted(sourceClaim))
    return { why: `the PVC DataSource ${name} is currently being deleted` };
  const [wanted, least] = [sizeOf(claim), sizeOf(sourceClaim)];
  if (wanted < least)
    return {
      why: `error, new PVC request must be greater than or equal in size to the specified PVC data source, requested ${wanted} but source is ${least}`,
    };
  const { csi } = sourceVolume?.spec ?? {};
  if (
    !sourceVolume ||
    !isBoundTo(sourceVolume, sourceClaim) ||
    csi?.driver !== storageClass.provisioner
  )
    return { why: "claim in dataSource not bound or invalid" };
  const [mode, sourceMode] = [modeOf(claim), modeOf(sourceVolume)];
  if (mode !== sourceMode)
    return {
      why: `the source PVC and destination PVCs must have the same volume mode for cloning.  Source is ${sourceMode}, but new PVC requested ${mode}`,
    };
  return { handle: csi.volumeHandle };
}

function sizeOf({ spec }: PersistentVolumeClaim): number {
  return toWholeUnits(spec?.resources?.requests?.["storage"] ?? "0");
}

function modeOf({ spec }: PersistentVolume | PersistentVolumeClaim): string {
  return spec?.volumeMode ?? "Filesystem";
}
