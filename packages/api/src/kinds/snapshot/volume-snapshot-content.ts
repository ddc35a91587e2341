/** Snapshot contents: a snapshot in the storage system, and the VolumeSnapshot that it belongs to. */
import type { VolumeSnapshotContent } from "../../gen/snapshot-v1.ts";
import { VOLUME_SNAPSHOT_CONTENTS } from "../../resources.ts";
import { AGE, booleanColumn, column, integerColumn, NAME } from "../columns.ts";
import type { KindDefinition } from "../kind-definition.ts";
import { METADATA_ONLY, NO_WARNINGS } from "../strategies.ts";
import { statusSubresource } from "../subresources.ts";
import { COLLECTION_VERBS } from "../verbs.ts";
import {
  checkSourceUnchanged,
  validateDeletionPolicy,
  validateDriver,
  validateSource,
} from "./snapshot-rules.ts";
import { controllerStatusStrategy } from "./strategy.ts";

const SOURCES = ["volumeHandle", "snapshotHandle"] as const;

export const VOLUME_SNAPSHOT_CONTENT: KindDefinition<VolumeSnapshotContent> = {
  ...VOLUME_SNAPSHOT_CONTENTS,
  singular: "volumesnapshotcontent",
  shortNames: ["vsc", "vscs"],
  categories: [],
  verbs: COLLECTION_VERBS,
  subresources: [statusSubresource(VOLUME_SNAPSHOT_CONTENTS)],
  storage: { folder: "snapshot.storage.k8s.io/volumesnapshotcontents" },
  defaults: (content) => content,
  strategy: controllerStatusStrategy<VolumeSnapshotContent>(),
  rules: {
    ...METADATA_ONLY,
    anyFinalizer: true,
    always: ({ spec }, errors) => {
      validateDriver(spec?.driver, "spec.driver", errors);
      validateDeletionPolicy(spec?.deletionPolicy, "spec.deletionPolicy", errors);
      validateSource(spec?.source, SOURCES, errors);
      const { name, namespace } = spec?.volumeSnapshotRef ?? {};
      if (!name || !namespace)
        errors.invalid(
          "spec.volumeSnapshotRef",
          spec?.volumeSnapshotRef ?? {},
          "both spec.volumeSnapshotRef.name and spec.volumeSnapshotRef.namespace must be set",
        );
    },
    update: ({ spec }, before, errors) => {
      checkSourceUnchanged(spec?.source, before.spec?.source, SOURCES, errors);
      const mode = before.spec?.sourceVolumeMode;
      if (mode !== undefined && spec?.sourceVolumeMode !== mode)
        errors.invalid(
          "spec.sourceVolumeMode",
          spec?.sourceVolumeMode,
          "sourceVolumeMode is immutable",
        );
    },
  },
  warnings: NO_WARNINGS,
  columns: [
    NAME,
    booleanColumn("ReadyToUse", ({ status: now }) => now?.readyToUse ?? null),
    integerColumn("RestoreSize", ({ status: now }) => now?.restoreSize ?? null),
    column("DeletionPolicy", ({ spec }) => spec.deletionPolicy),
    column("Driver", ({ spec }) => spec.driver),
    column("VolumeSnapshotClass", ({ spec }) => spec.volumeSnapshotClassName ?? null),
    column("VolumeSnapshot", ({ spec }) => spec.volumeSnapshotRef.name ?? null),
    column("VolumeSnapshotNamespace", ({ spec }) => spec.volumeSnapshotRef.namespace ?? null),
    AGE,
  ],
  selectableFields: [],
};
