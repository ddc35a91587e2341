/**
 * Validation of persistent volume claims. The spec is immutable, except that a bound claim can
 * request more storage.
 */
import { equalTrees } from "../../codec/json-tree.ts";
import type { PersistentVolumeClaim } from "../../gen/core-v1.ts";
import { checkClaimSpec } from "../../types/persistent-volume-claim-spec.ts";
import { amountOf } from "../../types/resource-requirements.ts";
import type { FieldErrors } from "../../validation/field-errors.ts";
import { checkImmutable } from "../../validation/validate-amount.ts";

export function validateClaim({ spec = {} }: PersistentVolumeClaim, errors: FieldErrors): void {
  checkClaimSpec(spec, "spec", errors);
  const { dataSource, dataSourceRef } = spec;
  if (!dataSource || !dataSourceRef) return;
  if (dataSourceRef.namespace) {
    const why = "may not be specified when dataSourceRef.namespace is specified";
    errors.invalid("spec", "spec.dataSource", why);
  } else if (!equalTrees({ ...dataSource }, { ...dataSourceRef, namespace: undefined }))
    errors.invalid("spec", "spec.dataSource", "must match dataSourceRef");
}

const FIXED =
  "spec is immutable after creation except resources.requests and volumeAttributesClassName for bound claims";

export function validateClaimUpdate(
  now: PersistentVolumeClaim,
  before: PersistentVolumeClaim,
  errors: FieldErrors,
): void {
  const isBound = now.status?.phase === "Bound";
  const [next, last] = [now.spec ?? {}, before.spec ?? {}];
  const kept: PersistentVolumeClaim["spec"] = {
    ...next,
    // These fields can be set once, when a volume is found.
    volumeName: last.volumeName ? next.volumeName : undefined,
    storageClassName: last.storageClassName === undefined ? undefined : next.storageClassName,
    ...(isBound && {
      resources: {
        ...next.resources,
        requests: { ...next.resources?.requests, storage: storageOf(before) },
      },
      volumeAttributesClassName: last.volumeAttributesClassName,
    }),
  };
  const compared = { ...last, volumeName: last.volumeName || undefined };
  if (!equalTrees(kept, compared)) errors.forbidden("spec", FIXED);
  const [size, known] = [amountOf(storageOf(now)), amountOf(storageOf(before))];
  if (size < known && size <= amountOf(before.status?.capacity?.["storage"])) {
    const why = "field can not be less than status.capacity";
    errors.forbidden("spec.resources.requests.storage", why);
  }
  checkImmutable("volumeMode", { now: next.volumeMode, before: last.volumeMode }, errors);
  if (last.volumeAttributesClassName === undefined || next.volumeAttributesClassName) return;
  const empty = next.volumeAttributesClassName === undefined ? "nil" : "an empty string";
  const why = `update from non-nil value to ${empty} is forbidden`;
  errors.forbidden("spec.volumeAttributesClassName", why);
}

function storageOf({ spec }: PersistentVolumeClaim): string {
  return spec?.resources?.requests?.["storage"] ?? "0";
}
