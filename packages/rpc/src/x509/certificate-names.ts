/**
 * Reads the names in a certificate from its bytes. Node returns them as a single text, in which one
 * name could contain text that looks like another name.
 */
import type { X509Certificate } from "node:crypto";
import { isIP } from "node:net";
import { ASN1Class } from "@oslojs/asn1";
import { extensionOf } from "./certificate.ts";
import { addressBytes, SUBJECT_ALTERNATIVES } from "./der.ts";

/** The host names in a certificate's "subject alternative names" (RFC 5280, 4.2.1.6). */
export interface CertificateNames {
  /** DNS names, which may begin with `*.`. */
  readonly dnsNames: readonly string[];
  /** IPv4 and IPv6 addresses, as hexadecimal bytes. */
  readonly addresses: readonly string[];
}

const DNS_NAME = 2;
const ADDRESS = 7;

export function namesOf(certificate: X509Certificate): CertificateNames {
  const found = extensionOf(certificate, SUBJECT_ALTERNATIVES)?.sequence().elements ?? [];
  const names = found.filter((one) => one.class === ASN1Class.ContextSpecific);
  const bytesOf = (tag: number): readonly Buffer[] =>
    names.filter((one) => one.tag === tag).map((one) => Buffer.from(one.contents()));
  return {
    dnsNames: bytesOf(DNS_NAME).map((bytes) => bytes.toString("latin1")),
    addresses: bytesOf(ADDRESS).map((bytes) => bytes.toString("hex")),
  };
}

/** Whether a certificate with these names is valid for `host`, which is a name or an address (RFC 6125, 6.4.3). */
export function matchesHost({ dnsNames, addresses }: CertificateNames, host: string): boolean {
  const address = host.replace(/^\[(.*)\]$/, "$1");
  if (isIP(address) !== 0) {
    return addresses.includes(Buffer.from(addressBytes(address)).toString("hex"));
  }
  const wanted = labelsOf(host);
  if (wanted.includes("")) return false;
  return dnsNames.some((name) => {
    const labels = labelsOf(name);
    return (
      labels.length === wanted.length &&
      labels.every((label, i) => label === wanted[i] || (i === 0 && label === "*"))
    );
  });
}

function labelsOf(name: string): readonly string[] {
  return name.toLowerCase().replace(/\.$/, "").split(".");
}
