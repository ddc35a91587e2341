/** Volume snapshots: created from a claim's volume, or bound to an existing snapshot in the storage system. */
import type { VolumeSnapshot } from "../../gen/snapshot-v1.ts";
import { ageOf } from "../../meta/duration.ts";
import { VOLUME_SNAPSHOTS } from "../../resources.ts";
import { AGE, booleanColumn, column, NAME } from "../columns.ts";
import type { KindDefinition } from "../kind-definition.ts";
import { METADATA_ONLY, NO_WARNINGS } from "../strategies.ts";
import { statusSubresource } from "../subresources.ts";
import { COLLECTION_VERBS } from "../verbs.ts";
import { checkSourceUnchanged, validateSource } from "./snapshot-rules.ts";
import { controllerStatusStrategy } from "./strategy.ts";

const SOURCES = ["volumeSnapshotContentName", "persistentVolumeClaimName"] as const;

export const VOLUME_SNAPSHOT: KindDefinition<VolumeSnapshot> = {
  ...VOLUME_SNAPSHOTS,
  singular: "volumesnapshot",
  shortNames: ["vs"],
  categories: [],
  verbs: COLLECTION_VERBS,
  subresources: [statusSubresource(VOLUME_SNAPSHOTS)],
  storage: { folder: "snapshot.storage.k8s.io/volumesnapshots" },
  defaults: (snapshot) => snapshot,
  strategy: controllerStatusStrategy<VolumeSnapshot>(),
  rules: {
    ...METADATA_ONLY,
    anyFinalizer: true,
    always: ({ spec }, errors) => {
      validateSource(spec?.source, SOURCES, errors);
      if (spec?.volumeSnapshotClassName === "")
        errors.invalid(
          "spec.volumeSnapshotClassName",
          "",
          "volumeSnapshotClassName must not be the empty string when set",
        );
    },
    update: ({ spec }, before, errors) =>
      checkSourceUnchanged(spec?.source, before.spec?.source, SOURCES, errors),
  },
  warnings: NO_WARNINGS,
  columns: [
    NAME,
    booleanColumn("ReadyToUse", ({ status: now }) => now?.readyToUse ?? null),
    column("SourcePVC", ({ spec }) => spec.source.persistentVolumeClaimName ?? null),
    column("SourceSnapshotContent", ({ spec }) => spec.source.volumeSnapshotContentName ?? null),
    column("RestoreSize", ({ status: now }) => now?.restoreSize ?? null),
    column("SnapshotClass", ({ spec }) => spec.volumeSnapshotClassName ?? null),
    column("SnapshotContent", ({ status: now }) => now?.boundVolumeSnapshotContentName ?? null),
    column("CreationTime", ({ status: now }, nowMs) =>
      now?.creationTime === undefined ? null : ageOf(now.creationTime, nowMs),
    ),
    AGE,
  ],
  selectableFields: [],
};
