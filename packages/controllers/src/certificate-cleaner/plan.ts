/**
 * Calculates when a certificate signing request can be deleted (kube-controller-manager's
 * csrcleaner).
 */
import { X509Certificate } from "node:crypto";
import type { CertificateSigningRequest } from "@sagong/api/gen/certificates-v1";

const DECIDED_MS = 3_600_000;
const PENDING_MS = 24 * 3_600_000;

/** Time at which the request can be deleted. Undefined if it stays until its status changes. */
export function requestExpiryMs({
  metadata,
  status,
}: CertificateSigningRequest): number | undefined {
  const { conditions = [], certificate } = status ?? {};
  const createdAtMs = Date.parse(metadata.creationTimestamp ?? "");
  if (conditions.length === 0) return createdAtMs + PENDING_MS;
  const ends = conditions.flatMap(({ type, lastUpdateTime }) => {
    if (!lastUpdateTime || !["Approved", "Denied", "Failed"].includes(type)) return [];
    const isWaiting = type === "Approved" && !certificate;
    return Date.parse(lastUpdateTime) + (isWaiting ? PENDING_MS : DECIDED_MS);
  });
  const all = [...ends, ...(certificate ? [certificateExpiryMs(certificate)] : [])];
  return all.length > 0 ? Math.min(...all) : undefined;
}

/** Expiration of the certificate. Infinity if the certificate cannot be parsed. */
function certificateExpiryMs(certificate: string): number {
  try {
    return Date.parse(new X509Certificate(Buffer.from(certificate, "base64")).validTo);
  } catch {
    return Infinity;
  }
}
