/**
 * Plans the next step of volume snapshots (kubernetes-csi/external-snapshotter
 * pkg/common-controller). Each snapshot gets a VolumeSnapshotContent, which the driver fills. The
 * snapshot's status repeats the status of the content. A plan has only one step; its changes lead
 * to the next plan. Pure.
 */
import { type Stored, VOLUME_SNAPSHOTS } from "@sagong/api";
import type { PersistentVolume, PersistentVolumeClaim } from "@sagong/api/gen/core-v1";
import type {
  VolumeSnapshot,
  VolumeSnapshotClass,
  VolumeSnapshotContent,
  VolumeSnapshotStatus,
} from "@sagong/api/gen/snapshot-v1";
import { bytesText, timeText } from "@sagong/api/meta";
import {
  BEING_DELETED,
  BOUND_PROTECTION,
  CLAIM_AS_SOURCE,
  CONTENT_PROTECTION,
  contentNameOf,
  DEFAULT_CLASS,
  isBoundTo,
  SECRET_NAME,
  SECRET_NAMESPACE,
  SOURCE_PROTECTION,
} from "@sagong/api/types";
import { isBeingDeleted, referenceTo } from "@sagong/client/controller";
import { secretReference, SecretTemplateError } from "./secret-reference.ts";

export interface SnapshotObservation {
  readonly snapshot: VolumeSnapshot;
  /** The content with the name from `contentNameOf()`. */
  readonly content: VolumeSnapshotContent | undefined;
  /** The claim from which the snapshot is taken. */
  readonly claim: PersistentVolumeClaim | undefined;
  /** The volume of the claim. */
  readonly volume: PersistentVolume | undefined;
  readonly classes: readonly Stored<VolumeSnapshotClass>[];
  /** Whether another snapshot of the claim is in progress. */
  readonly isClaimShared: boolean;
  /** Whether a claim that restores this snapshot has no volume yet. */
  readonly isBeingRestored: boolean;
}

export interface SnapshotEvent {
  readonly type: "Normal" | "Warning";
  readonly reason: string;
  readonly message: string;
}

export type SnapshotPlan =
  | { readonly kind: "nothing" }
  | { readonly kind: "wait"; readonly event: SnapshotEvent }
  | { readonly kind: "set-class"; readonly name: string }
  | { readonly kind: "set-finalizers"; readonly finalizers: readonly string[] }
  | { readonly kind: "set-claim-finalizers"; readonly finalizers: readonly string[] }
  | { readonly kind: "create-content"; readonly content: VolumeSnapshotContent }
  /** The content existed before the snapshot, and must be bound to the snapshot. */
  | { readonly kind: "bind-content"; readonly spec: object }
  | { readonly kind: "mark-content" }
  | { readonly kind: "delete-content" }
  | {
      readonly kind: "report";
      readonly status: VolumeSnapshotStatus;
      readonly events: readonly SnapshotEvent[];
    }
  /** The error stays in the status until it is solved. */
  | { readonly kind: "fail"; readonly reason: string; readonly message: string };

const NOTHING: SnapshotPlan = { kind: "nothing" };

export function planSnapshot(observation: SnapshotObservation): SnapshotPlan {
  const { snapshot, content } = observation;
  if (isBeingDeleted(snapshot)) return planDeletion(observation);
  const isReady = snapshot.status?.readyToUse === true;
  const isKnown = snapshot.status?.boundVolumeSnapshotContentName !== undefined;
  const isGiven = snapshot.spec.source.volumeSnapshotContentName !== undefined;
  const classes = isReady ? undefined : planClass(observation);
  if (classes) return classes;
  if (!content && (isGiven || isKnown))
    return failurePlan("SnapshotContentMissing", "VolumeSnapshotContent is missing");
  const error = content && contentError(snapshot, content);
  if (error) return error;
  const kept = [
    SOURCE_PROTECTION,
    ...(content?.spec.deletionPolicy === "Delete" ? [BOUND_PROTECTION] : []),
  ];
  const { finalizers = [] } = snapshot.metadata;
  const missing = kept.filter((one) => !finalizers.includes(one));
  if (missing.length > 0)
    return { kind: "set-finalizers", finalizers: [...finalizers, ...missing] };
  if (!content) return planCreation(observation);
  return (
    (isGiven ? planBinding(snapshot, content) : undefined) ??
    planStatusUpdate(snapshot, content) ??
    planRelease(observation)
  );
}

function planClass({
  snapshot,
  classes,
  ...source
}: SnapshotObservation): SnapshotPlan | undefined {
  const { source: from, volumeSnapshotClassName: name } = snapshot.spec;
  if (name !== undefined) {
    if (classes.some(({ metadata }) => metadata.name === name)) return undefined;
    const why = `volumesnapshotclass.snapshot.storage.k8s.io "${name}" not found`;
    return failurePlan("GetSnapshotClassFailed", `Failed to get snapshot class with error ${why}`);
  }
  if (from.volumeSnapshotContentName !== undefined) return undefined;
  const refuse = (why: string): SnapshotPlan =>
    failurePlan(
      "SetDefaultSnapshotClassFailed",
      `Failed to set default snapshot class with error ${why}`,
    );
  const volume = volumeOf(snapshot, source);
  if (typeof volume === "string") return refuse(volume);
  const { namespace, name: own } = snapshot.metadata;
  const driver = volume.spec?.csi?.driver;
  if (driver === undefined)
    return refuse(`snapshotting non-CSI volumes is not supported, snapshot:${namespace}/${own}`);
  const defaults = classes.filter(
    (one) => one.driver === driver && one.metadata.annotations?.[DEFAULT_CLASS] === "true",
  );
  const [first, ...others] = defaults;
  if (!first) return refuse("cannot find default snapshot class");
  if (others.length > 0) return refuse(`${defaults.length} default snapshot classes were found`);
  return { kind: "set-class", name: first.metadata.name };
}

/** The volume of the claim, or a message that says why there is none. */
function volumeOf(
  { spec }: VolumeSnapshot,
  { claim, volume }: Pick<SnapshotObservation, "claim" | "volume">,
): PersistentVolume | string {
  const name = spec.source.persistentVolumeClaimName ?? "";
  if (!claim)
    return `failed to retrieve PVC ${name} from the lister: "persistentvolumeclaim \\"${name}\\" not found"`;
  if (claim.status?.phase !== "Bound")
    return `the PVC ${name} is not yet bound to a PV, will not attempt to take a snapshot`;
  const { volumeName = "" } = claim.spec ?? {};
  if (!volume)
    return `failed to retrieve PV ${volumeName} from the API server: "persistentvolumes \\"${volumeName}\\" not found"`;
  return isBoundTo(volume, claim) ? volume : "claim in dataSource not bound or invalid";
}

/** Checks that the content belongs to this snapshot and has the right kind of source. */
function contentError(
  { metadata, spec, status }: VolumeSnapshot,
  content: VolumeSnapshotContent,
): SnapshotPlan | undefined {
  const isGiven = spec.source.volumeSnapshotContentName !== undefined;
  const { volumeSnapshotRef: owner, source } = content.spec;
  const { name } = content.metadata;
  if (isGiven && source.snapshotHandle === undefined)
    return failurePlan(
      "SnapshotContentMismatch",
      "VolumeSnapshotContent is dynamically provisioned while expecting a pre-provisioned one",
    );
  if (!isGiven && source.volumeHandle === undefined)
    return failurePlan(
      "SnapshotContentMismatch",
      `VolumeSnapshotContent ${name} is pre-provisioned while expecting a dynamically provisioned one`,
    );
  const isNamed = owner.name === metadata.name && owner.namespace === metadata.namespace;
  if (isNamed && (owner.uid === metadata.uid || (isGiven && !owner.uid))) return undefined;
  if (status?.readyToUse)
    return failurePlan(
      "SnapshotMisbound",
      "VolumeSnapshotContent is not bound to the VolumeSnapshot correctly",
    );
  return failurePlan(
    "SnapshotContentMisbound",
    `VolumeSnapshotContent [${name}] is bound to a different snapshot`,
  );
}

function planCreation(observation: SnapshotObservation): SnapshotPlan {
  const { snapshot, claim, classes } = observation;
  const { name = "", namespace } = snapshot.metadata;
  const refuse = (why: string): SnapshotPlan =>
    failurePlan(
      "SnapshotContentCreationFailed",
      `Failed to create snapshot content with error ${why}`,
    );
  const updating = "snapshot controller failed to update";
  if (!claim) return refuse(`${updating} ${name} on API server: cannot get claim from snapshot`);
  const { finalizers = [] } = claim.metadata;
  if (!finalizers.includes(CLAIM_AS_SOURCE)) {
    if (!isBeingDeleted(claim))
      return { kind: "set-claim-finalizers", finalizers: [...finalizers, CLAIM_AS_SOURCE] };
    const why = "cannot add finalizer on claim because it is being deleted";
    return refuse(`${updating} ${claim.metadata.name} on API server: ${why}`);
  }
  const inputError = (why: string): SnapshotPlan =>
    refuse(`failed to get input parameters to create snapshot ${name}: ${JSON.stringify(why)}`);
  const volume = volumeOf(snapshot, observation);
  if (typeof volume === "string") return inputError(volume);
  const { csi, volumeMode } = volume.spec ?? {};
  if (!csi)
    return refuse(`cannot find CSI PersistentVolumeSource for volume ${volume.metadata.name}`);
  const snapshotClass = classes.find(
    ({ metadata }) => metadata.name === snapshot.spec.volumeSnapshotClassName,
  );
  if (!snapshotClass) return NOTHING; // The class was just deleted. The informer will report this.
  const contentName = contentNameOf(snapshot);
  const own = {
    "volumesnapshotcontent.name": contentName,
    "volumesnapshot.namespace": namespace,
  };
  try {
    const secret = secretReference(SNAPSHOTTER_SECRET, snapshotClass.parameters, {
      namespace: own,
      name: { ...own, "volumesnapshot.name": name },
    });
    const annotations = secret && {
      [SECRET_NAME]: secret.name ?? "",
      [SECRET_NAMESPACE]: secret.namespace ?? "",
    };
    const content: VolumeSnapshotContent = {
      metadata: { name: contentName, ...(annotations ? { annotations } : {}) },
      spec: {
        volumeSnapshotRef: referenceTo(VOLUME_SNAPSHOTS, snapshot),
        source: { volumeHandle: csi.volumeHandle },
        volumeSnapshotClassName: snapshotClass.metadata.name,
        deletionPolicy: snapshotClass.deletionPolicy,
        driver: snapshotClass.driver,
        sourceVolumeMode: volumeMode,
      },
    };
    return { kind: "create-content", content };
  } catch (error) {
    if (error instanceof SecretTemplateError) return inputError(error.message);
    throw error;
  }
}

const SNAPSHOTTER_SECRET = {
  what: "Snapshotter",
  nameKeys: ["csi.storage.k8s.io/snapshotter-secret-name"],
  namespaceKeys: ["csi.storage.k8s.io/snapshotter-secret-namespace"],
};

function planBinding(
  { metadata, spec }: VolumeSnapshot,
  { spec: known }: VolumeSnapshotContent,
): SnapshotPlan | undefined {
  const { volumeSnapshotClassName } = spec;
  const isNamed = volumeSnapshotClassName === undefined || known.volumeSnapshotClassName;
  if (known.volumeSnapshotRef.uid && isNamed) return undefined;
  return {
    kind: "bind-content",
    spec: {
      volumeSnapshotRef: { uid: metadata.uid },
      ...(isNamed ? {} : { volumeSnapshotClassName }),
    },
  };
}

/** The next update of the snapshot's status. Undefined if the status is already up to date. */
function planStatusUpdate(
  { metadata, status }: VolumeSnapshot,
  { metadata: { name }, status: contentStatus }: VolumeSnapshotContent,
): SnapshotPlan | undefined {
  const isReady = contentStatus?.readyToUse ?? false;
  const isMade = contentStatus?.creationTime !== undefined && status?.creationTime === undefined;
  const isNewlyReady = isReady && !status?.readyToUse;
  const isSized = contentStatus?.restoreSize !== undefined && (status?.restoreSize ?? "0") === "0";
  const isSaid =
    status?.error?.message === contentStatus?.error?.message &&
    status?.readyToUse === isReady &&
    !isSized;
  if (isSaid && !isMade && status?.boundVolumeSnapshotContentName !== undefined) return undefined;
  const about = `${metadata.namespace}/${metadata.name}`;
  return {
    kind: "report",
    status: {
      ...status,
      boundVolumeSnapshotContentName: status?.boundVolumeSnapshotContentName ?? name,
      readyToUse: isReady,
      creationTime: isMade
        ? timeText(Number(contentStatus.creationTime) / NS_PER_MS)
        : status?.creationTime,
      restoreSize: isSized ? bytesText(contentStatus.restoreSize) : status?.restoreSize,
      error: contentStatus?.error,
    },
    events: [
      ...(isMade
        ? [
            normalEvent(
              "SnapshotCreated",
              `Snapshot ${about} was successfully created by the CSI driver.`,
            ),
          ]
        : []),
      ...(isNewlyReady ? [normalEvent("SnapshotReady", `Snapshot ${about} is ready to use.`)] : []),
    ],
  };
}

const NS_PER_MS = 1e6;

/** Removes the finalizer from the claim when no snapshot needs it any more. */
function planRelease({ snapshot, claim, isClaimShared }: SnapshotObservation): SnapshotPlan {
  const { finalizers = [] } = claim?.metadata ?? {};
  const isNeeded = isClaimShared || (!isBeingDeleted(snapshot) && !snapshot.status?.readyToUse);
  if (isNeeded || !finalizers.includes(CLAIM_AS_SOURCE)) return NOTHING;
  return {
    kind: "set-claim-finalizers",
    finalizers: finalizers.filter((one) => one !== CLAIM_AS_SOURCE),
  };
}

/**
 * Plans the deletion of a snapshot. If its content is deleted with it, the snapshot stays until the
 * content is gone.
 */
function planDeletion(observation: SnapshotObservation): SnapshotPlan {
  const { snapshot, isBeingRestored } = observation;
  const { finalizers = [], uid } = snapshot.metadata;
  const own = [SOURCE_PROTECTION, BOUND_PROTECTION];
  if (!finalizers.some((one) => own.includes(one))) return NOTHING;
  const isOurs = observation.content?.spec.volumeSnapshotRef.uid === uid;
  const content = isOurs ? observation.content : undefined;
  if (content && isBeingRestored) {
    const message = "Snapshot is being used to restore a PVC";
    return { kind: "wait", event: { type: "Warning", reason: "SnapshotDeletePending", message } };
  }
  if (content && content.metadata.annotations?.[BEING_DELETED] === undefined)
    return { kind: "mark-content" };
  const isTaken = content?.spec.deletionPolicy === "Delete";
  if (isTaken && !isBeingDeleted(content)) return { kind: "delete-content" };
  const release = planRelease(observation);
  if (release.kind !== "nothing") return release;
  const gone = isTaken ? [SOURCE_PROTECTION] : own;
  const left = finalizers.filter((one) => !gone.includes(one));
  return left.length < finalizers.length ? { kind: "set-finalizers", finalizers: left } : NOTHING;
}

/**
 * The content's finalizers, with the protection finalizer added. Undefined if that finalizer is
 * already present, or if the content belongs to no snapshot.
 */
export function contentFinalizers({
  metadata,
  spec,
}: VolumeSnapshotContent): readonly string[] | undefined {
  const { finalizers = [], deletionTimestamp } = metadata;
  const isKept = finalizers.includes(CONTENT_PROTECTION) || deletionTimestamp !== undefined;
  return isKept || !spec.volumeSnapshotRef.uid ? undefined : [...finalizers, CONTENT_PROTECTION];
}

function failurePlan(reason: string, message: string): SnapshotPlan {
  return { kind: "fail", reason, message };
}

function normalEvent(reason: string, message: string): SnapshotEvent {
  return { type: "Normal", reason, message };
}
