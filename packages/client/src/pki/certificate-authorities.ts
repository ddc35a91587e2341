/**
 * Checks whether specific CAs issued a certificate. Needed for connections that also trust other
 * CAs.
 */
import { X509Certificate } from "node:crypto";

const CERTIFICATE = /-----BEGIN CERTIFICATE-----[^-]+-----END CERTIFICATE-----/g;

/** All certificates in a text. Throws Node.js' error if one is invalid. */
export function certificatesIn(pem: string): readonly X509Certificate[] {
  return (pem.match(CERTIFICATE) ?? []).map((one) => new X509Certificate(one));
}

export class CertificateAuthorities {
  readonly #authorities: readonly X509Certificate[];

  constructor(pem: string) {
    this.#authorities = certificatesIn(pem);
  }

  /**
   * Whether one of the CAs has signed the certificate. Validity period and purpose are checked by
   * the connection. An intermediate CA must be part of the bundle.
   */
  haveSigned(certificate: Uint8Array): boolean {
    const shown = new X509Certificate(certificate);
    return this.#authorities.some(
      (authority) => shown.checkIssued(authority) && shown.verify(authority.publicKey),
    );
  }

  sharesAuthorityWith(others: CertificateAuthorities): boolean {
    const theirs = new Set(others.#authorities.map(({ fingerprint256 }) => fingerprint256));
    return this.#authorities.some(({ fingerprint256 }) => theirs.has(fingerprint256));
  }
}
