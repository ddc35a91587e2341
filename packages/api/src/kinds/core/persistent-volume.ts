/** Persistent volumes: storage that outlives the pods that use it. */
import type { PersistentVolume, Volume } from "../../gen/core-v1.ts";
import { PERSISTENT_VOLUMES } from "../../resources.ts";
import { nodeTermWarnings } from "../../types/deprecated-node-labels.ts";
import { classNameOf } from "../../types/storage-class-name.ts";
import { deprecatedAnnotationWarnings, volumeWarnings } from "../../types/volume-warnings.ts";
import { AGE, column, NAME, wideColumn } from "../columns.ts";
import type { KindDefinition, Subresource } from "../kind-definition.ts";
import { METADATA_ONLY, specAndStatusStrategy } from "../strategies.ts";
import { statusSubresource } from "../subresources.ts";
import { COLLECTION_VERBS } from "../verbs.ts";
import { accessModesText } from "./access-modes.ts";
import { validateVolume, validateVolumeUpdate } from "./persistent-volume-rules.ts";

/** Warning for the deprecated reclaim policy. */
const RECYCLED =
  "spec.persistentVolumeReclaimPolicy: The Recycle reclaim policy is deprecated. Instead, the recommended approach is to use dynamic provisioning.";

const STATUS = statusSubresource<PersistentVolume>(PERSISTENT_VOLUMES);

/** The server records when the phase of a volume changes. */
const PHASED_STATUS: Subresource<PersistentVolume> = {
  ...STATUS,
  access: {
    ...STATUS.access,
    write: (before, given, context) => {
      const now = STATUS.access.write(before, given, context);
      const isSame = now.status?.phase === before.status?.phase;
      const lastPhaseTransitionTime = isSame
        ? before.status?.lastPhaseTransitionTime
        : context.nowText;
      return { ...now, status: { ...now.status, lastPhaseTransitionTime } };
    },
  },
};

export const PERSISTENT_VOLUME: KindDefinition<PersistentVolume> = {
  ...PERSISTENT_VOLUMES,
  singular: "persistentvolume",
  shortNames: ["pv"],
  categories: [],
  verbs: COLLECTION_VERBS,
  subresources: [PHASED_STATUS],
  storage: { folder: "persistentvolumes" },
  defaults: (volume) => ({
    ...volume,
    spec: { persistentVolumeReclaimPolicy: "Retain", volumeMode: "Filesystem", ...volume.spec },
    status: { phase: "Pending", ...volume.status },
  }),
  strategy: {
    ...specAndStatusStrategy<PersistentVolume>(),
    returnsDeleted: true,
    prepareCreate: (volume) => {
      const { creationTimestamp: lastPhaseTransitionTime } = volume.metadata;
      return { ...volume, status: { phase: "Pending", lastPhaseTransitionTime } };
    },
  },
  rules: { ...METADATA_ONLY, always: validateVolume, update: validateVolumeUpdate },
  warnings: ({ metadata, spec = {} }) => [
    ...deprecatedAnnotationWarnings(metadata, ["storage-class", "mount-options"]),
    ...(spec.persistentVolumeReclaimPolicy === "Recycle" ? [RECYCLED] : []),
    ...(spec.nodeAffinity?.required?.nodeSelectorTerms ?? []).flatMap((term, i) =>
      nodeTermWarnings(term, `spec.nodeAffinity.required.nodeSelectorTerms[${i}]`),
    ),
    ...volumeWarnings(spec as Partial<Volume>, "spec"), // Their types differ slightly.
  ],
  columns: [
    NAME,
    column("Capacity", ({ spec }) => spec?.capacity?.["storage"] ?? "0"),
    column("Access Modes", ({ spec }) => accessModesText(spec?.accessModes)),
    column("Reclaim Policy", ({ spec }) => spec?.persistentVolumeReclaimPolicy ?? ""),
    column("Status", ({ metadata, status: { phase = "" } = {} }) =>
      metadata.deletionTimestamp === undefined ? phase : "Terminating",
    ),
    column("Claim", ({ spec }) => {
      const claim = spec?.claimRef;
      return claim ? `${claim.namespace ?? ""}/${claim.name ?? ""}` : "";
    }),
    column("StorageClass", (object) => classNameOf(object) ?? ""),
    column("VolumeAttributesClass", ({ spec }) => spec?.volumeAttributesClassName ?? "<unset>"),
    column("Reason", (volume) => volume.status?.reason ?? ""),
    AGE,
    wideColumn("VolumeMode", ({ spec }) => spec?.volumeMode ?? "<unset>"),
  ],
  selectableFields: [],
};
