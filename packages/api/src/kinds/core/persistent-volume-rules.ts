/** Validation of persistent volumes (k8s.io/kubernetes ValidatePersistentVolume and its updates). */
import { equalTrees } from "../../codec/json-tree.ts";
import type {
  CSIPersistentVolumeSource,
  LocalVolumeSource,
  PersistentVolume,
  PersistentVolumeSpec,
  VolumeNodeAffinity,
} from "../../gen/core-v1.ts";
import { parentSegmentErrors } from "../../meta/formats.ts";
import { dnsSubdomainErrors } from "../../meta/names.ts";
import { checkNodeSelector } from "../../types/affinity.ts";
import { checkAccessModes } from "../../types/persistent-volume-claim-spec.ts";
import { amountOf } from "../../types/resource-requirements.ts";
import { checkCsiDriver, checkHostPath, checkNfs } from "../../types/volume-source.ts";
import {
  combineChecks,
  type Check,
  checkFields,
  checkFormat,
  oneOf,
  required,
  checkExactlyOne,
} from "../../validation/checks.ts";
import type { FieldErrors } from "../../validation/field-errors.ts";
import { checkImmutable } from "../../validation/validate-amount.ts";

const ANY: Check<unknown> = () => {};

/** Volume sources that no current release can mount get only the schema check. */
const SOURCES = {
  hostPath: checkHostPath,
  gcePersistentDisk: ANY,
  awsElasticBlockStore: ANY,
  glusterfs: ANY,
  flocker: ANY,
  nfs: checkNfs,
  rbd: ANY,
  quobyte: ANY,
  cephfs: ANY,
  iscsi: ANY,
  cinder: ANY,
  fc: ANY,
  flexVolume: ANY,
  azureFile: ANY,
  vsphereVolume: ANY,
  photonPersistentDisk: ANY,
  portworxVolume: ANY,
  azureDisk: ANY,
  scaleIO: ANY,
  local: checkFields<LocalVolumeSource>({ path: required(checkFormat(parentSegmentErrors)) }),
  storageos: ANY,
  csi: checkFields<CSIPersistentVolumeSource>({
    driver: required(checkCsiDriver),
    volumeHandle: required(),
  }),
} as const;

const SPEC: Check<PersistentVolumeSpec> = combineChecks(
  checkFields<PersistentVolumeSpec>({ accessModes: required(checkAccessModes) }),
  checkCapacity,
  checkFields<PersistentVolumeSpec>({
    persistentVolumeReclaimPolicy: oneOf("Delete", "Recycle", "Retain"),
    nodeAffinity: checkFields<VolumeNodeAffinity>({ required: required(checkNodeSelector) }),
  }),
  checkExactlyOne<PersistentVolumeSpec>(SOURCES, {
    none: "must specify a volume type",
    many: "may not specify more than 1 volume type",
  }),
  checkFields<PersistentVolumeSpec>({
    storageClassName: checkFormat(dnsSubdomainErrors),
    volumeMode: oneOf("Block", "Filesystem"),
    volumeAttributesClassName: checkFormat(dnsSubdomainErrors),
  }),
);

export function validateVolume({ spec = {} }: PersistentVolume, errors: FieldErrors): void {
  SPEC(spec, "spec", errors);
  if (spec.local && !spec.nodeAffinity)
    errors.required("spec.nodeAffinity", "Local volume requires node affinity");
  if (spec.volumeAttributesClassName !== undefined && !spec.csi)
    errors.required("spec.csi", "has to be specified when using volumeAttributesClassName");
}

function checkCapacity(
  { capacity = {} }: PersistentVolumeSpec,
  field: string,
  errors: FieldErrors,
) {
  const at = `${field}.capacity`;
  const names = Object.keys(capacity);
  if (names.length === 0) errors.required(at);
  if (names.length !== 1 || names[0] !== "storage") errors.notSupported(at, capacity, ["storage"]);
  for (const [name, text] of Object.entries(capacity)) {
    if (amountOf(text) <= 0n) errors.invalid(`${at}[${name}]`, text, "must be greater than zero");
  }
}

export function validateVolumeUpdate(
  { spec: now = {} }: PersistentVolume,
  { spec: before = {} }: PersistentVolume,
  errors: FieldErrors,
): void {
  // The secret for expanding a volume may be added later.
  const isSame = equalTrees(sourceOf(now, before), sourceOf(before, before));
  if (!isSame) {
    const why = "spec.persistentvolumesource is immutable after creation";
    errors.forbidden("spec.persistentvolumesource", why);
  }
  checkImmutable("volumeMode", { now: now.volumeMode, before: before.volumeMode }, errors);
  if (before.nodeAffinity)
    checkImmutable("nodeAffinity", { now: now.nodeAffinity, before: before.nodeAffinity }, errors);
}

function sourceOf(spec: PersistentVolumeSpec, before: PersistentVolumeSpec): unknown {
  const names = Object.keys(SOURCES) as (keyof typeof SOURCES)[]; // The constant above has exactly these keys.
  const found = Object.fromEntries(names.map((name) => [name, spec[name]]));
  const mayName = spec.csi && before.csi && !before.csi.controllerExpandSecretRef;
  return mayName ? { ...found, csi: { ...spec.csi, controllerExpandSecretRef: undefined } } : found;
}
