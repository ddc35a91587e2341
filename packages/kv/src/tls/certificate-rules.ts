/** Rejects certificates that have a valid signature but break etcd's additional rules. */
import type { X509Certificate } from "node:crypto";
import { type Refusal, subjectOf } from "@sagong/rpc";
import { matchesHost, namesOf } from "@sagong/rpc/x509";

interface CertificateRules {
  /** The common name must be one of these. Undefined allows every name. */
  readonly allowedCommonNames?: readonly string[] | undefined;
  /** One of these names or addresses must be among the alternative names. */
  readonly allowedHostnames?: readonly string[] | undefined;
}

/** Maximum length of a certificate chain. Real chains are shorter. */
const CHAIN_MAX = 16;

/** `revoked` contains serial numbers in Node's format. */
export function refusalOf(
  certificate: X509Certificate,
  { allowedCommonNames, allowedHostnames }: CertificateRules,
  revoked: ReadonlySet<string>,
): Refusal {
  const revokedOne = chainOf(certificate).find(({ serialNumber }) => revoked.has(serialNumber));
  if (revokedOne) return `certificate serial ${revokedOne.serialNumber} revoked`;
  if (allowedCommonNames) {
    const { commonName = "" } = subjectOf(certificate.toLegacyObject()) ?? {};
    if (!allowedCommonNames.includes(commonName)) {
      return `client certificate authentication failed: its common name is ${JSON.stringify(commonName)}`;
    }
  }
  if (allowedHostnames) {
    const names = namesOf(certificate);
    if (!allowedHostnames.some((host) => matchesHost(names, host))) {
      return `client certificate authentication failed: it is for none of ${allowedHostnames.join(", ")}`;
    }
  }
  return undefined;
}

/** Returns the certificate and the intermediate certificates that were sent with it. */
function chainOf(certificate: X509Certificate): readonly X509Certificate[] {
  const chain = [certificate];
  for (let next = certificate.issuerCertificate; next && chain.length < CHAIN_MAX;) {
    chain.push(next);
    next = next.issuerCertificate;
  }
  return chain;
}
