/** The requirements for a persistent volume, in a claim or in the claim template of a pod's ephemeral volume. */
import type {
  PersistentVolumeClaimSpec,
  PersistentVolumeClaimTemplate,
  TypedObjectReference,
} from "../gen/core-v1.ts";
import { dnsLabelErrors, dnsSubdomainErrors } from "../meta/names.ts";
import {
  combineChecks,
  type Check,
  checkFields,
  checkFormat,
  oneOf,
  required,
} from "../validation/checks.ts";
import type { FieldErrors } from "../validation/field-errors.ts";
import { checkLabels, checkLabelSelector } from "../validation/label-selector.ts";
import { validateAnnotations } from "../validation/validate-annotations.ts";
import { amountOf } from "./resource-requirements.ts";

const ACCESS_MODES = ["ReadOnlyMany", "ReadWriteMany", "ReadWriteOnce", "ReadWriteOncePod"];

export const checkAccessModes: Check<readonly string[]> = (modes, at, errors) => {
  for (const mode of modes)
    if (!ACCESS_MODES.includes(mode)) errors.notSupported(at, mode, ACCESS_MODES);
  const isAlone = modes.every((mode) => mode === "ReadWriteOncePod");
  if (modes.includes("ReadWriteOncePod") && !isAlone)
    errors.forbidden(at, "may not use ReadWriteOncePod with other access modes");
};

const CLASS: Check<string> = (name, at, errors) => {
  if (name !== "") checkFormat(dnsSubdomainErrors)(name, at, errors);
};

const SOURCE: Check<TypedObjectReference> = combineChecks(
  checkFields<TypedObjectReference>({ name: required(), kind: required() }),
  ({ apiGroup, kind, namespace }, at, errors) => {
    if (apiGroup) checkFormat(dnsSubdomainErrors)(apiGroup, `${at}.apiGroup`, errors);
    else if (kind !== "PersistentVolumeClaim") {
      const why = "must be 'PersistentVolumeClaim' when referencing the default apiGroup";
      errors.invalid(at, kind, why);
    }
    if (namespace) checkFormat(dnsLabelErrors)(namespace, `${at}.namespace`, errors);
  },
);

export const checkClaimSpec: Check<PersistentVolumeClaimSpec> = combineChecks(
  checkFields<PersistentVolumeClaimSpec>({
    accessModes: required(checkAccessModes, "at least 1 access mode is required"),
    selector: checkLabelSelector,
  }),
  checkStorage,
  checkFields<PersistentVolumeClaimSpec>({
    storageClassName: CLASS,
    volumeMode: oneOf("Block", "Filesystem"),
    dataSource: SOURCE,
    dataSourceRef: SOURCE,
    volumeAttributesClassName: CLASS,
  }),
);

function checkStorage(
  { resources }: PersistentVolumeClaimSpec,
  field: string,
  errors: FieldErrors,
): void {
  const at = `${field}.resources[storage]`;
  const storage = resources?.requests?.["storage"];
  if (storage === undefined) errors.required(at);
  else if (amountOf(storage) <= 0n) errors.invalid(at, storage, "must be greater than zero");
}

export const checkClaimTemplate: Check<PersistentVolumeClaimTemplate> = (
  { metadata = {}, spec },
  at,
  errors,
) => {
  validateAnnotations(metadata.annotations, `${at}.metadata.annotations`, errors);
  if (metadata.labels) checkLabels(metadata.labels, `${at}.metadata.labels`, errors);
  for (const name of Object.keys(metadata))
    if (name !== "annotations" && name !== "labels")
      errors.forbidden(`${at}.metadata.${name}`, "cannot be set");
  checkClaimSpec(spec ?? {}, `${at}.spec`, errors);
};
