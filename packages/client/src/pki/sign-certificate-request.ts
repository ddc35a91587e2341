/**
 * Signs certificate requests (k8s.io/kubernetes pkg/controller/certificates/authority). Only the
 * names and the public key are taken from the request.
 */
import { X509Certificate } from "node:crypto";
import { writeCertificate } from "@sagong/rpc/x509";
import type { CertificateRequest } from "./certificate-request.ts";
import { issuerOf } from "./issuer.ts";
import type { KeyPair } from "./pki.ts";

export interface SigningPolicy {
  readonly nowMs: number;
  readonly lifetimeMs: number;
  /** Usages with the names of the certificates API: `client auth`, `digital signature`, … */
  readonly usages: readonly string[];
}

/** Certificates are backdated by this time, for machines whose clocks are behind. */
const BACKDATE_MS = 300_000;
/**
 * For certificates with a shorter lifetime than this, backdating does not count against the
 * lifetime.
 */
const SHORT_MS = 8 * 3_600_000;

/**
 * Returns a PEM certificate. `authority` is an ECDSA P-256 pair. Throws if the authority has
 * expired.
 */
export function signCertificateRequest(
  request: CertificateRequest,
  { nowMs, lifetimeMs, usages }: SigningPolicy,
  authority: KeyPair,
): string {
  const certificate = new X509Certificate(authority.cert);
  const authorityEndMs = Date.parse(certificate.validTo);
  if (nowMs >= authorityEndMs)
    throw new Error(`the signer has expired: NotAfter=${certificate.validTo}`);
  const endMs = nowMs + lifetimeMs - (lifetimeMs < SHORT_MS ? 0 : BACKDATE_MS);
  return writeCertificate(
    {
      subject: request.subject,
      publicKey: request.publicKey,
      notBeforeMs: nowMs - BACKDATE_MS,
      notAfterMs: Math.min(endMs, authorityEndMs),
      isAuthority: false,
      usages: {
        bits: [...new Set(usages.flatMap((usage) => BITS[usage] ?? []))],
        purposes: [...new Set(usages.flatMap((usage) => PURPOSES[usage] ?? []))],
      },
      names: [],
      addresses: [],
      alternatives: request.alternatives.map(({ value }) => value),
    },
    issuerOf(authority),
  );
}

/** Key usages. The API only accepts the names in these two tables. */
const BITS: Readonly<Record<string, number>> = {
  signing: 0,
  "digital signature": 0,
  "content commitment": 1,
  "key encipherment": 2,
  "data encipherment": 3,
  "key agreement": 4,
  "cert sign": 5,
  "crl sign": 6,
  "encipher only": 7,
  "decipher only": 8,
};

const PURPOSES: Readonly<Record<string, string>> = {
  any: "2.5.29.37.0",
  "server auth": "1.3.6.1.5.5.7.3.1",
  "client auth": "1.3.6.1.5.5.7.3.2",
  "code signing": "1.3.6.1.5.5.7.3.3",
  "email protection": "1.3.6.1.5.5.7.3.4",
  "s/mime": "1.3.6.1.5.5.7.3.4",
  "ipsec end system": "1.3.6.1.5.5.7.3.5",
  "ipsec tunnel": "1.3.6.1.5.5.7.3.6",
  "ipsec user": "1.3.6.1.5.5.7.3.7",
  timestamping: "1.3.6.1.5.5.7.3.8",
  "ocsp signing": "1.3.6.1.5.5.7.3.9",
  "microsoft sgc": "1.3.6.1.4.1.311.10.3.3",
  "netscape sgc": "2.16.840.1.113730.4.1",
};
