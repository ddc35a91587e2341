/** Volume attachments. The spec requests the attachment, and the status reports the result. */
import { equalTrees } from "../../codec/json-tree.ts";
import type {
  VolumeAttachment,
  VolumeAttachmentSource,
  VolumeAttachmentSpec,
  VolumeError,
} from "../../gen/storage-v1.ts";
import { dnsSubdomainError } from "../../meta/names.ts";
import type { Given, Resource } from "../../resource.ts";
import type { FieldErrors } from "../../validation/field-errors.ts";
import { AGE, booleanColumn, column, NAME } from "../columns.ts";
import type { KindDefinition } from "../kind-definition.ts";
import {
  METADATA_ONLY,
  NO_WARNINGS,
  specAndStatusStrategy,
  withMetadataOf,
} from "../strategies.ts";
import { statusSubresource } from "../subresources.ts";
import { COLLECTION_VERBS } from "../verbs.ts";
import { bytesOf, validateCsiDriverName } from "./driver-parameters.ts";

const VOLUME_ATTACHMENTS: Resource<VolumeAttachment> = {
  group: "storage.k8s.io",
  version: "v1",
  resource: "volumeattachments",
  kind: "VolumeAttachment",
  namespaced: false,
};

export const VOLUME_ATTACHMENT: KindDefinition<VolumeAttachment> = {
  ...VOLUME_ATTACHMENTS,
  singular: "volumeattachment",
  shortNames: [],
  categories: [],
  verbs: COLLECTION_VERBS,
  subresources: [statusSubresource(VOLUME_ATTACHMENTS)],
  storage: { folder: "volumeattachments" },
  defaults: (attachment) => attachment,
  strategy: {
    ...specAndStatusStrategy<VolumeAttachment>(),
    updatesUnconditionally: false,
    prepareCreate: (attachment) => ({ ...attachment, status: { attached: false } }),
    prepareStatus: withMetadataOf,
  },
  rules: {
    ...METADATA_ONLY,
    always: ({ spec }, errors) => validateSpec(spec, errors),
    create: ({ spec }, errors) => validateNames(spec, errors),
    update: ({ spec }, before, errors) => {
      if (!equalTrees(spec, before.spec)) errors.invalid("spec", spec, "field is immutable");
    },
    status: validateStatus,
  },
  warnings: NO_WARNINGS,
  columns: [
    NAME,
    column("Attacher", ({ spec }) => spec.attacher),
    column("PV", ({ spec }) => spec.source.persistentVolumeName ?? ""),
    column("Node", ({ spec }) => spec.nodeName),
    booleanColumn("Attached", (attachment) => attachment.status?.attached ?? false),
    AGE,
  ],
  selectableFields: [],
};

function validateSpec(spec: Given<VolumeAttachmentSpec> | undefined, errors: FieldErrors): void {
  const { attacher, source, nodeName = "" } = spec ?? {};
  if (!attacher) errors.required("spec.attacher");
  validateSource(source ?? {}, errors);
  const error = dnsSubdomainError(nodeName);
  if (error !== undefined) errors.invalid("spec.nodeName", nodeName, error);
}

function validateSource(source: Given<VolumeAttachmentSource>, errors: FieldErrors): void {
  const { inlineVolumeSpec, persistentVolumeName: name } = source;
  const why = "must specify exactly one of inlineVolumeSpec and persistentVolumeName";
  if (inlineVolumeSpec && name !== undefined) return errors.forbidden("spec.source", why);
  if (inlineVolumeSpec) return;
  if (name === undefined) return errors.required("spec.source", why);
  const at = "spec.source.persistentVolumeName";
  if (name === "") errors.required(at, "must specify non empty persistentVolumeName");
}

/**
 * Checks the name formats in a new attachment. Attachments created by older releases may break
 * these rules.
 */
function validateNames(spec: Given<VolumeAttachmentSpec> | undefined, errors: FieldErrors): void {
  const { attacher, source } = spec ?? {};
  if (attacher) validateCsiDriverName(attacher, "spec.attacher", errors);
  const { persistentVolumeName: name = "" } = source ?? {};
  const error = name === "" ? undefined : dnsSubdomainError(name);
  if (error !== undefined) errors.invalid("spec.source.persistentVolumeName", name, error);
}

const MAX_METADATA_BYTES = 256 * 1024;
const MAX_MESSAGE = 1_024;

function validateStatus(
  { status: report }: Given<VolumeAttachment>,
  _before: Given<VolumeAttachment>,
  errors: FieldErrors,
): void {
  if (bytesOf(Object.entries(report?.attachmentMetadata ?? {})) > MAX_METADATA_BYTES)
    errors.tooLong("status.attachmentMetadata", MAX_METADATA_BYTES);
  validateError(report?.attachError, "status.attachError", errors);
  validateError(report?.detachError, "status.detachError", errors);
}

function validateError(
  error: Given<VolumeError> | undefined,
  at: string,
  errors: FieldErrors,
): void {
  const { message = "", errorCode = 0 } = error ?? {};
  if (message.length > MAX_MESSAGE) errors.tooLong(`${at}.message`, MAX_MESSAGE);
  if (errorCode < 0)
    errors.invalid(`${at}.errorCode`, errorCode, "must be between 0 and 2147483647, inclusive");
}
