/** Validation of a certificate signing request (k8s.io/kubernetes pkg/apis/certificates/validation). */
import { decodeBase64 } from "../../codec/base64.ts";
import { equalTrees } from "../../codec/json-tree.ts";
import type {
  CertificateSigningRequest,
  CertificateSigningRequestCondition,
} from "../../gen/certificates-v1.ts";
import { findBy } from "../../list-search.ts";
import type { Given } from "../../resource.ts";
import { checkSignerName } from "../../types/signers.ts";
import type { FieldErrors } from "../../validation/field-errors.ts";

const USAGES = [
  "any",
  "cert sign",
  "client auth",
  "code signing",
  "content commitment",
  "crl sign",
  "data encipherment",
  "decipher only",
  "digital signature",
  "email protection",
  "encipher only",
  "ipsec end system",
  "ipsec tunnel",
  "ipsec user",
  "key agreement",
  "key encipherment",
  "microsoft sgc",
  "netscape sgc",
  "ocsp signing",
  "s/mime",
  "server auth",
  "signing",
  "timestamping",
];
const MIN_SECONDS = 600;
const LEGACY_SIGNER = "kubernetes.io/legacy-unknown";

/**
 * Validates a request. Admission checks that the request is signed with the key that it contains.
 */
export function validateRequest(
  { spec }: Given<CertificateSigningRequest>,
  errors: FieldErrors,
): void {
  const { request = "", signerName = "", usages = [], expirationSeconds: seconds } = spec ?? {};
  if (pemBlock(request, "CERTIFICATE REQUEST") === undefined)
    errors.invalid("spec.request", request, "PEM block type must be CERTIFICATE REQUEST");
  if (usages.length === 0) errors.required("spec.usages");
  for (const [i, usage] of usages.entries()) {
    if (!USAGES.includes(usage)) errors.notSupported(`spec.usages[${i}]`, usage, USAGES);
    if (usages.indexOf(usage) < i) errors.duplicate(`spec.usages[${i}]`, usage);
  }
  checkSignerName(signerName, "spec.signerName", errors);
  if (signerName === LEGACY_SIGNER) {
    const why = "the legacy signerName is not allowed via this API version";
    errors.invalid("spec.signerName", signerName, why);
  }
  if (seconds !== undefined && seconds < MIN_SECONDS) {
    const why = "may not specify a duration less than 600 seconds (10 minutes)";
    errors.invalid("spec.expirationSeconds", seconds, why);
  }
}

/**
 * Returns the DER bytes of the first PEM block with this type, as Base64. `bytes` is the whole file
 * as Base64.
 */
export function pemBlock(bytes: string, type: string): string | undefined {
  const text = Array.from(decodeBase64(bytes), (byte) => String.fromCharCode(byte)).join("");
  const [, content] = text.split(`-----BEGIN ${type}-----`);
  const [block, end] = content?.split(`-----END ${type}-----`) ?? [];
  return end === undefined ? undefined : block?.replaceAll(/\s/g, "");
}

const FIELD = "status.conditions";
const DECISIONS = ["Approved", "Denied"];
const FINAL = [...DECISIONS, "Failed"];
const STATUSES = ["False", "True", "Unknown"];

export function isDecision({ type }: Given<CertificateSigningRequestCondition>): boolean {
  return DECISIONS.includes(type ?? "");
}

/** Validates a write through `approval`. */
export function validateApproval(
  { status }: Given<CertificateSigningRequest>,
  before: CertificateSigningRequest,
  errors: FieldErrors,
): void {
  const conditions = status?.conditions ?? [];
  const types = new Set<string>();
  for (const [i, { type = "", status: state = "" }] of conditions.entries()) {
    const at = `${FIELD}[${i}]`;
    if (type === "") errors.required(`${at}.type`);
    const states = FINAL.includes(type) ? ["True"] : STATUSES;
    if (state === "") errors.required(`${at}.status`);
    else if (!states.includes(state)) errors.notSupported(`${at}.status`, state, states);
    if (types.has(type)) errors.duplicate(`${at}.type`, type);
    types.add(type);
    if (DECISIONS.includes(type) && DECISIONS.every((one) => types.has(one)))
      errors.invalid(FIELD, type, "Approved and Denied conditions are mutually exclusive");
  }
  for (const { type } of before.status?.conditions ?? [])
    if (FINAL.includes(type) && !types.has(type))
      errors.forbidden(FIELD, `updates may not remove a condition of type "${type}"`);
}

/** Validates a write through `status`. Signers cannot approve or deny, and can issue a certificate only once. */
export function validateRequestStatus(
  now: Given<CertificateSigningRequest>,
  before: CertificateSigningRequest,
  errors: FieldErrors,
): void {
  validateApproval(now, before, errors);
  const known = before.status?.conditions ?? [];
  for (const condition of (now.status?.conditions ?? []).filter(isDecision)) {
    const { type = "" } = condition;
    if (!findBy(known, "type", type))
      errors.forbidden(FIELD, `updates may not add a condition of type "${type}"`);
  }
  const [certificate = "", old = ""] = [now.status?.certificate, before.status?.certificate];
  if (equalTrees(certificate, old)) return;
  const at = "status.certificate";
  if (old !== "") errors.forbidden(at, "updates may not modify existing certificate content");
  if (certificate !== "" && pemBlock(certificate, "CERTIFICATE") === undefined) {
    const why = "must contain at least one CERTIFICATE PEM block";
    errors.invalid(at, "<certificate data>", why);
  }
}
