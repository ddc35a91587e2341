/** Reads the certificate and the key of a TLS secret. */
import { createPrivateKey, X509Certificate } from "node:crypto";
import type { CertificateDetails } from "../why/facts.ts";

/** Both arguments are in Base64, as in a secret. Undefined if the certificate cannot be read. */
export function inspectCertificate(cert: string, key: string): CertificateDetails | undefined {
  const certificate = parse(() => new X509Certificate(Buffer.from(cert, "base64")));
  if (!certificate) return undefined;
  const privateKey = parse(() => createPrivateKey(Buffer.from(key, "base64")));
  const names = (certificate.subjectAltName ?? "").split(", ");
  return {
    hosts: names.flatMap((name) => /^(?:DNS|IP Address):(.*)$/.exec(name)?.[1] ?? []),
    commonName: /^CN=(.*)$/m.exec(certificate.subject ?? "")?.[1],
    notBeforeMs: Date.parse(certificate.validFrom),
    notAfterMs: Date.parse(certificate.validTo),
    hasMatchingKey: privateKey !== undefined && certificate.checkPrivateKey(privateKey),
  };
}

function parse<T>(read: () => T): T | undefined {
  try {
    return read();
  } catch {
    return undefined; // The data is not PEM. The answer says so.
  }
}
