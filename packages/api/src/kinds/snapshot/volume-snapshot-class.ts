/** Snapshot classes: which driver takes the snapshots, and whether they are deleted or retained. */
import type { VolumeSnapshotClass } from "../../gen/snapshot-v1.ts";
import { VOLUME_SNAPSHOT_CLASSES } from "../../resources.ts";
import { AGE, column, NAME } from "../columns.ts";
import type { KindDefinition } from "../kind-definition.ts";
import { METADATA_ONLY, NO_WARNINGS, clientOwnedStrategy } from "../strategies.ts";
import { COLLECTION_VERBS } from "../verbs.ts";
import { validateDeletionPolicy, validateDriver } from "./snapshot-rules.ts";

export const VOLUME_SNAPSHOT_CLASS: KindDefinition<VolumeSnapshotClass> = {
  ...VOLUME_SNAPSHOT_CLASSES,
  singular: "volumesnapshotclass",
  shortNames: ["vsclass", "vsclasses"],
  categories: [],
  verbs: COLLECTION_VERBS,
  subresources: [],
  storage: { folder: "snapshot.storage.k8s.io/volumesnapshotclasses" },
  defaults: (snapshotClass) => snapshotClass,
  strategy: {
    ...clientOwnedStrategy<VolumeSnapshotClass>(),
    generationOf: ({ metadata: _metadata, ...rest }) => rest,
  },
  rules: {
    ...METADATA_ONLY,
    anyFinalizer: true,
    always: ({ driver, deletionPolicy }, errors) => {
      validateDriver(driver, "driver", errors);
      validateDeletionPolicy(deletionPolicy, "deletionPolicy", errors);
    },
  },
  warnings: NO_WARNINGS,
  columns: [
    NAME,
    column("Driver", ({ driver }) => driver),
    column("DeletionPolicy", ({ deletionPolicy }) => deletionPolicy),
    AGE,
  ],
  selectableFields: [],
};
