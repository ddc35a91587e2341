/**
 * DefaultStorageClass gives the default class to a claim that has no class. It runs before
 * per-class quotas are checked. May set `spec.storageClassName`.
 */
import { STORAGE_CLASSES } from "@sagong/api";
import type { PersistentVolumeClaim } from "@sagong/api/gen/core-v1";
import { defaultClassOf } from "@sagong/api/kinds";
import { classNameOf } from "@sagong/api/types";
import type { AdmissionPlugin } from "./admission.ts";

export const DEFAULT_STORAGE_CLASS: AdmissionPlugin = {
  name: "DefaultStorageClass",
  operations: ["create"],
  resources: ["persistentvolumeclaims"],
  admit: async ({ object }, reader) => {
    const claim = object as PersistentVolumeClaim; // The resource determines the type.
    // A claim for a specific volume gets no default class, because manually created volumes often have none.
    if (!claim.spec || classNameOf(claim) !== undefined || claim.spec.volumeName) return claim;
    const storageClassName = defaultClassOf(await reader.list(STORAGE_CLASSES));
    if (storageClassName === undefined) return claim;
    return { ...claim, spec: { ...claim.spec, storageClassName } };
  },
};
