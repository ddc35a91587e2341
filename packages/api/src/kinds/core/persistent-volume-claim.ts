/**
 * Persistent volume claims describe the volume that a pod needs, independent of the underlying
 * storage.
 */
import type { PersistentVolumeClaim } from "../../gen/core-v1.ts";
import { PERSISTENT_VOLUME_CLAIMS } from "../../resources.ts";
import { classNameOf } from "../../types/storage-class-name.ts";
import { claimWarnings, deprecatedAnnotationWarnings } from "../../types/volume-warnings.ts";
import { AGE, column, NAME, wideColumn } from "../columns.ts";
import type { KindDefinition } from "../kind-definition.ts";
import { METADATA_ONLY, specAndStatusStrategy } from "../strategies.ts";
import { statusSubresource } from "../subresources.ts";
import { COLLECTION_VERBS } from "../verbs.ts";
import { accessModesText } from "./access-modes.ts";
import { validateClaim, validateClaimUpdate } from "./persistent-volume-claim-rules.ts";

export const PERSISTENT_VOLUME_CLAIM: KindDefinition<PersistentVolumeClaim> = {
  ...PERSISTENT_VOLUME_CLAIMS,
  singular: "persistentvolumeclaim",
  shortNames: ["pvc"],
  categories: [],
  verbs: COLLECTION_VERBS,
  subresources: [statusSubresource(PERSISTENT_VOLUME_CLAIMS)],
  storage: { folder: "persistentvolumeclaims" },
  defaults: (claim) => ({
    ...claim,
    spec: syncDataSources(claim.spec ?? {}),
    status: { phase: "Pending", ...claim.status },
  }),
  strategy: {
    ...specAndStatusStrategy<PersistentVolumeClaim>({ phase: "Pending" }),
    returnsDeleted: true,
  },
  rules: { ...METADATA_ONLY, always: validateClaim, update: validateClaimUpdate },
  warnings: ({ metadata, spec }) => [
    ...deprecatedAnnotationWarnings(metadata, ["storage-class"]),
    ...claimWarnings(spec, "spec"),
  ],
  columns: [
    NAME,
    column("Status", ({ metadata, status: { phase = "" } = {} }) =>
      metadata.deletionTimestamp === undefined ? phase : "Terminating",
    ),
    column("Volume", ({ spec }) => spec?.volumeName ?? ""),
    column("Capacity", ({ spec, status: { capacity } = {} }) =>
      spec?.volumeName ? (capacity?.["storage"] ?? "0") : "",
    ),
    column("Access Modes", ({ spec, status: { accessModes } = {} }) =>
      spec?.volumeName ? accessModesText(accessModes) : "",
    ),
    column("StorageClass", (object) => classNameOf(object) ?? ""),
    column("VolumeAttributesClass", ({ spec }) => spec?.volumeAttributesClassName ?? "<unset>"),
    AGE,
    wideColumn("VolumeMode", ({ spec }) => spec?.volumeMode ?? "<unset>"),
  ],
  selectableFields: [],
};

/**
 * Keeps `dataSource` and `dataSourceRef` in sync. Only `dataSourceRef` allows sources in other
 * namespaces (KEP-1495).
 */
function syncDataSources(spec: NonNullable<PersistentVolumeClaim["spec"]>): typeof spec {
  const { dataSource, dataSourceRef } = spec;
  if (dataSource && !dataSourceRef) return { ...spec, dataSourceRef: dataSource };
  if (!dataSourceRef || dataSource || dataSourceRef.namespace) return spec;
  const { namespace: _none, ...local } = dataSourceRef;
  return { ...spec, dataSource: local };
}
