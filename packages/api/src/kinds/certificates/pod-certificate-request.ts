/**
 * Requests for pod certificates. A node creates a request, and a signer answers it once. Admission
 * checks keys and certificates (k8s.io/kubernetes pkg/apis/certificates/validation).
 */
import { equalTrees } from "../../codec/json-tree.ts";
import type { PodCertificateRequest } from "../../gen/certificates-v1.ts";
import { dnsSubdomainErrors } from "../../meta/names.ts";
import type { Given } from "../../resource.ts";
import { POD_CERTIFICATE_REQUESTS } from "../../resources.ts";
import {
  checkSignerName,
  checkUserAnnotations,
  maxCertificateSeconds,
  POD_CERTIFICATE_SECONDS,
} from "../../types/signers.ts";
import type { FieldErrors } from "../../validation/field-errors.ts";
import { validateConditions } from "../../validation/validate-conditions.ts";
import { column, labelsText, NAME, wideColumn } from "../columns.ts";
import type { KindDefinition } from "../kind-definition.ts";
import {
  METADATA_ONLY,
  NO_WARNINGS,
  specAndStatusStrategy,
  withMetadataOf,
} from "../strategies.ts";
import { statusSubresource } from "../subresources.ts";
import { COLLECTION_VERBS } from "../verbs.ts";

const ANSWERS = ["Issued", "Denied", "Failed"];
const MAX_UID_BYTES = 128;
const MAX_CHAIN_BYTES = 100 * 1_024;

export const POD_CERTIFICATE_REQUEST: KindDefinition<PodCertificateRequest> = {
  ...POD_CERTIFICATE_REQUESTS,
  singular: "podcertificaterequest",
  shortNames: [],
  categories: [],
  verbs: COLLECTION_VERBS,
  subresources: [statusSubresource(POD_CERTIFICATE_REQUESTS)],
  storage: { folder: "podcertificaterequests" },
  defaults: (request) => {
    const { maxExpirationSeconds = POD_CERTIFICATE_SECONDS.default } = request.spec ?? {};
    return { ...request, spec: { ...request.spec, maxExpirationSeconds } };
  },
  strategy: {
    ...specAndStatusStrategy<PodCertificateRequest>(),
    updatesUnconditionally: false,
    prepareStatus: withMetadataOf,
  },
  rules: {
    ...METADATA_ONLY,
    create: validateSpec,
    update: ({ spec }, before, errors) => {
      if (!equalTrees(spec, before.spec)) errors.invalid("spec", spec, "field is immutable");
    },
    status: validateAnswer,
  },
  warnings: NO_WARNINGS,
  columns: [
    NAME,
    column("PodName", ({ spec }) => spec.podName),
    column("ServiceAccountName", ({ spec }) => spec.serviceAccountName),
    column("NodeName", ({ spec }) => spec.nodeName),
    column("SignerName", ({ spec }) => spec.signerName),
    column("State", ({ status }) => status?.conditions?.[0]?.type ?? "Pending"),
    wideColumn("UnverifiedUserAnnotations", ({ spec }) =>
      labelsText(spec.unverifiedUserAnnotations),
    ),
  ],
  selectableFields: [
    { name: "spec.signerName", read: ({ spec }) => spec.signerName },
    { name: "spec.podName", read: ({ spec }) => spec.podName },
    { name: "spec.nodeName", read: ({ spec }) => spec.nodeName },
  ],
};

function validateSpec({ spec }: PodCertificateRequest, errors: FieldErrors): void {
  const { signerName, unverifiedUserAnnotations = {}, maxExpirationSeconds: seconds = 0 } = spec;
  checkSignerName(signerName, "spec.signerName", errors);
  checkUserAnnotations(unverifiedUserAnnotations, "spec.unverifiedUserAnnotations", errors);
  for (const party of ["pod", "serviceAccount", "node"] as const) {
    const name = spec[`${party}Name`] ?? "";
    for (const why of dnsSubdomainErrors(name)) errors.invalid(`spec.${party}Name`, name, why);
    const uid = spec[`${party}UID`] ?? "";
    if (uid === "") errors.invalid(`spec.${party}UID`, uid, "must not be empty");
    if (uid.length > MAX_UID_BYTES) errors.tooLong(`spec.${party}UID`, MAX_UID_BYTES);
  }
  const { min } = POD_CERTIFICATE_SECONDS;
  const max = maxCertificateSeconds(signerName);
  if (seconds < min || seconds > max)
    errors.invalid("spec.maxExpirationSeconds", seconds, `must be in the range [${min}, ${max}]`);
}

/** A valid status has at most one condition, which is the signer's answer. */
function validateAnswer(
  { status = {} }: Given<PodCertificateRequest>,
  before: PodCertificateRequest,
  errors: FieldErrors,
): void {
  const { conditions = [], ...certificate } = status;
  for (const [i, { type = "", status: state = "" }] of conditions.entries()) {
    const at = `status.conditions.[${i}]`;
    const why = 'There may be at most one condition with type "Issued", "Denied", or "Failed"';
    if (!ANSWERS.includes(type)) errors.notSupported(`${at}.type`, type, ANSWERS);
    else if (i > 0) errors.invalid(`${at}.type`, type, why);
    else if (state !== "True") errors.notSupported(`${at}.status`, state, ["True"]);
  }
  validateConditions(conditions, "status.conditions", errors);
  if (errors.causes.length > 0 || equalTrees(status, before.status ?? {})) return;
  const refuse = (why: string): void => errors.invalidWithoutValue("status", why);
  const [answer] = conditions;
  if (before.status?.conditions?.length)
    refuse("immutable after PodCertificateRequest is issued, denied, or failed");
  else if (!answer)
    refuse('status is immutable unless transitioning to "Issued", "Denied", or "Failed"');
  else if (answer.type !== "Issued" && Object.values(certificate).some(Boolean))
    refuse(
      "non-condition status fields must be empty when denying or failing the PodCertificateRequest",
    );
  else if ((certificate.certificateChain?.length ?? 0) > MAX_CHAIN_BYTES)
    errors.tooLong("status.certificateChain", MAX_CHAIN_BYTES);
}
