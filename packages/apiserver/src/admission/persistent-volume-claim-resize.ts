/** PersistentVolumeClaimResize: a claim may only grow if its storage class allows that. Changes nothing. */
import { STORAGE_CLASSES } from "@sagong/api";
import type { PersistentVolumeClaim } from "@sagong/api/gen/core-v1";
import { amountOf } from "@sagong/api/types";
import type { AdmissionPlugin } from "./admission.ts";
import { admissionForbidden } from "./admission-forbidden.ts";

const WHY =
  "only dynamically provisioned pvc can be resized and the storageclass that provisions the pvc must support resize";

export const PERSISTENT_VOLUME_CLAIM_RESIZE: AdmissionPlugin = {
  name: "PersistentVolumeClaimResize",
  operations: ["update"],
  resources: ["persistentvolumeclaims"],
  admit: async (request, reader) => {
    const [now, before] = [request.object, request.before] as PersistentVolumeClaim[]; // The resource determines the type.
    if (!now || sizeOf(now) <= sizeOf(before)) return request.object;
    // Validation refuses changes of a claim that is not bound.
    if (before?.status?.phase !== "Bound") return now;
    const name = now.spec?.storageClassName;
    const storageClass = name ? await reader.read(STORAGE_CLASSES, { name }) : undefined;
    if (!storageClass?.allowVolumeExpansion) throw admissionForbidden(request, WHY);
    return now;
  },
};

function sizeOf(claim: PersistentVolumeClaim | undefined): bigint {
  return amountOf(claim?.spec?.resources?.requests?.["storage"]);
}
