import { X509Certificate } from "node:crypto";

export const CERTIFICATES: RegExp =
  /-----BEGIN CERTIFICATE-----[^-]*(?:-----END CERTIFICATE-----)?/g;

/** A chain is only as good as its first certificate to expire. Throws if `pem` holds none. */
export function firstExpiryMs(pem: string): number {
  const all = pem.match(CERTIFICATES) ?? [pem];
  return Math.min(...all.map((one) => new X509Certificate(one).validToDate.getTime()));
}
