/** Creates a certificate request (PKCS #10, RFC 2986), signed with its own ECDSA key. */
import { createPublicKey, type KeyObject, sign } from "node:crypto";
import {
  ASN1EncodableSet,
  ASN1Integer,
  ASN1OctetString,
  encodeASN1,
  parseASN1NoLeftoverBytes,
} from "@oslojs/asn1";
import {
  alternativeNames,
  encodeBitString,
  encodeName,
  oid,
  pemText,
  sequence,
  type Subject,
  SUBJECT_ALTERNATIVES,
  encodeTagged,
} from "@sagong/rpc/x509";
import { EXTENSION_REQUEST } from "./certificate-request.js";

export interface RequestContent {
  readonly subject: Subject;
  /** DNS names of the server. Default: none. */
  readonly names?: readonly string[];
  /** IPv4 and IPv6 addresses of the server. */
  readonly addresses: readonly string[];
}

const VERSION_1 = 0n;
const ECDSA_WITH_SHA256 = sequence(oid("1.2.840.10045.4.3.2"));

/** Returns the request in PEM format. */
export function writeCertificateRequest(
  { subject, names = [], addresses }: RequestContent,
  privateKey: KeyObject,
): string {
  const publicKey = createPublicKey(privateKey).export({ type: "spki", format: "der" });
  const alternatives = alternativeNames(names, addresses);
  const encoded = encodeASN1(sequence(...alternatives));
  const extensions = sequence(sequence(oid(SUBJECT_ALTERNATIVES), new ASN1OctetString(encoded)));
  const attribute = sequence(oid(EXTENSION_REQUEST), new ASN1EncodableSet([extensions]));
  const content = sequence(
    new ASN1Integer(VERSION_1),
    parseASN1NoLeftoverBytes(encodeName(subject)),
    parseASN1NoLeftoverBytes(publicKey),
    encodeTagged(0, alternatives.length === 0 ? new Uint8Array() : encodeASN1(attribute)),
  );
  const signature = sign("sha256", encodeASN1(content), privateKey);
  return pemText(
    "CERTIFICATE REQUEST",
    encodeASN1(sequence(content, ECDSA_WITH_SHA256, encodeBitString(signature))),
  );
}
