/**
 * StorageObjectInUseProtection: keeps claims and volumes until no pod uses them. Adds a finalizer,
 * which the volume controllers remove.
 */
import { CLAIM_PROTECTION, VOLUME_PROTECTION } from "@sagong/api/types";
import type { AdmissionPlugin } from "./admission.ts";

export const STORAGE_OBJECT_IN_USE_PROTECTION: AdmissionPlugin = {
  name: "StorageObjectInUseProtection",
  operations: ["create"],
  resources: ["persistentvolumeclaims", "persistentvolumes"],
  admit: ({ kind, object }) => {
    const added = kind.resource === "persistentvolumes" ? VOLUME_PROTECTION : CLAIM_PROTECTION;
    const { finalizers = [] } = object.metadata;
    if (finalizers.includes(added)) return object;
    return { ...object, metadata: { ...object.metadata, finalizers: [...finalizers, added] } };
  },
};
