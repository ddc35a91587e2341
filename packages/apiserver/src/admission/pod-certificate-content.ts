/**
 * Checks the key of a new PodCertificateRequest, and later its signer's permission and certificate.
 * Kubernetes does this in the kind's validation, so the errors are field errors. Changes nothing.
 */
import type { X509Certificate } from "node:crypto";
import { invalid } from "@sagong/api";
import { equalTrees } from "@sagong/api/codec";
import type { PodCertificateRequest } from "@sagong/api/gen/certificates-v1";
import { POD_CERTIFICATE_SECONDS } from "@sagong/api/types";
import { FieldErrors } from "@sagong/api/validation";
import { parseCertificate, pemBlocks } from "@sagong/client/pki";
import type { AdmissionPlugin } from "./admission.ts";
import { mayUseSigner } from "./certificate-signers.ts";
import { readRequestedKey } from "./pod-certificate-key.ts";

const CHAIN = "status.certificateChain";
const MAX_SKEW_MS = 300_000;
const REFRESH_MARGIN_MS = 600_000;

export const POD_CERTIFICATE_CONTENT: AdmissionPlugin = {
  name: "PodCertificateContent",
  operations: ["create", "update"],
  resources: ["podcertificaterequests.certificates.k8s.io"],
  subresources: ["status"],
  validate: async (request, reader) => {
    const now = request.object as PodCertificateRequest; // The resource determines the type.
    const before = request.before as PodCertificateRequest | undefined; // The same type.
    if (before && equalTrees(now.status ?? {}, before.status ?? {})) return;
    const errors = new FieldErrors();
    const { signerName: signer } = now.spec;
    if (!before) readRequestedKey(now.spec, errors);
    else if (!(await mayUseSigner(request, { verb: "sign", signer }, reader))) {
      const user = JSON.stringify(request.context.user.name);
      errors.forbidden(
        "spec.signerName",
        `User ${user} is not permitted to "sign" for signer "${signer}"`,
      );
    } else if (now.status?.conditions?.[0]?.type === "Issued")
      validateChain(now, reader.clock.wallMs(), errors);
    if (errors.causes.length > 0)
      throw invalid(request.kind, now.metadata.name ?? "", errors.causes);
  },
};

function validateChain(request: PodCertificateRequest, nowMs: number, errors: FieldErrors): void {
  const chain = request.status?.certificateChain ?? "";
  const refuse = (why: string): void => errors.invalid(CHAIN, chain, why);
  const blocks = pemBlocks(chain);
  if (blocks.length === 0)
    return refuse("issued certificate chain must contain at least one certificate");
  if (blocks.some(({ type }) => type !== "CERTIFICATE"))
    return refuse("issued certificate chain must consist entirely of CERTIFICATE PEM blocks");
  const [leaf, ...intermediates] = blocks.map(parseCertificate);
  if (!leaf) return refuse("leaf certificate does not parse as valid X.509");
  if (intermediates.includes(undefined))
    return refuse("intermediate certificate does not parse as valid X.509");
  const key = readRequestedKey(request.spec, errors);
  if (key?.asymmetricKeyType !== leaf.publicKey.asymmetricKeyType || !key?.equals(leaf.publicKey))
    return refuse("leaf certificate was not issued to the requested public key");
  const seconds = (Date.parse(leaf.validTo) - Date.parse(leaf.validFrom)) / 1_000;
  const { maxExpirationSeconds: max = 0 } = request.spec;
  if (seconds < POD_CERTIFICATE_SECONDS.min)
    errors.invalid(CHAIN, `${seconds}s`, "leaf certificate lifetime must be >= 1 hour");
  if (seconds > max)
    errors.invalid(
      CHAIN,
      `${seconds}s`,
      `leaf certificate lifetime must be <= spec.maxExpirationSeconds (${max})`,
    );
  validateTimes(request, { leaf, nowMs }, errors);
}

function validateTimes(
  { status = {} }: PodCertificateRequest,
  { leaf, nowMs }: { readonly leaf: X509Certificate; readonly nowMs: number },
  errors: FieldErrors,
): void {
  const fields = ["notBefore", "notAfter", "beginRefreshAt"] as const;
  for (const field of fields.filter((one) => !status[one]))
    errors.required(
      `status.${field}`,
      "must be present and consistent with the issued certificate",
    );
  const check = (
    field: (typeof fields)[number],
    isValid: (ms: number) => boolean,
    why: string,
  ): void => {
    const time = status[field];
    if (time && !isValid(Date.parse(time))) errors.invalid(`status.${field}`, time, why);
  };
  const fromMs = Date.parse(leaf.validFrom);
  const toMs = Date.parse(leaf.validTo);
  check(
    "notBefore",
    (ms) => ms === fromMs,
    "must be set to the NotBefore time encoded in the leaf certificate",
  );
  check(
    "notBefore",
    (ms) => Math.abs(ms - nowMs) < MAX_SKEW_MS,
    "must be set to within 5 minutes of kube-apiserver's current time",
  );
  check(
    "notAfter",
    (ms) => ms === toMs,
    "must be set to the NotAfter time encoded in the leaf certificate",
  );
  check(
    "beginRefreshAt",
    (ms) => ms >= fromMs + REFRESH_MARGIN_MS,
    "must be at least 10 minutes after status.notBefore",
  );
  check(
    "beginRefreshAt",
    (ms) => ms <= toMs - REFRESH_MARGIN_MS,
    "must be at least 10 minutes before status.notAfter",
  );
}
