/** Lists the certificates below a folder, with the time at which each expires. */
import { X509Certificate } from "node:crypto";
import { existsSync, readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";

export interface ListedCertificate {
  /** Path below the folder, without `.crt`. */
  readonly name: string;
  readonly isAuthority: boolean;
  readonly startMs: number;
  readonly endMs: number;
}

/** Throws if a file is not a certificate. */
export function listCertificates(dir: string): readonly ListedCertificate[] {
  if (!existsSync(dir)) return [];
  const files = readdirSync(dir, { recursive: true, encoding: "utf8" });
  const certificates = files.filter((file) => file.endsWith(".crt")).toSorted();
  return certificates.map((file) => {
    const certificate = new X509Certificate(readFileSync(join(dir, file)));
    return {
      name: file.slice(0, -".crt".length),
      isAuthority: certificate.ca,
      startMs: Date.parse(certificate.validFrom),
      endMs: Date.parse(certificate.validTo),
    };
  });
}
