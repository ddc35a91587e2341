/** Writes a certificate revocation list (RFC 5280, 5.1), signed with ECDSA and SHA-256. */
import { sign } from "node:crypto";
import { ASN1Integer, encodeASN1, parseASN1NoLeftoverBytes } from "@oslojs/asn1";
import type { Issuer } from "./certificate.ts";
import { encodeBitString, oid, pemText, sequence, encodeTime } from "./der.ts";

const VERSION_2 = 1n;
const ECDSA_WITH_SHA256 = sequence(oid("1.2.840.10045.4.3.2"));

export interface RevocationOptions {
  /** The time of the list and of all revocations in it. */
  readonly atMs: number;
  readonly issuer: Issuer;
}

/** Creates a list in PEM format. `serials` are formatted like `X509Certificate.serialNumber`. */
export function writeRevocationList(
  serials: readonly string[],
  { atMs, issuer }: RevocationOptions,
): string {
  const entries = serials.map((serial) =>
    sequence(new ASN1Integer(BigInt(`0x${serial}`)), encodeTime(atMs)),
  );
  const list = sequence(
    new ASN1Integer(VERSION_2),
    ECDSA_WITH_SHA256,
    parseASN1NoLeftoverBytes(issuer.name),
    encodeTime(atMs),
    ...(entries.length > 0 ? [sequence(...entries)] : []),
  );
  const signature = sign("sha256", encodeASN1(list), issuer.privateKey);
  return pemText(
    "X509 CRL",
    encodeASN1(sequence(list, ECDSA_WITH_SHA256, encodeBitString(signature))),
  );
}
