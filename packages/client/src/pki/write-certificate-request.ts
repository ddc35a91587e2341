/** Creates a certificate request (PKCS #10, RFC 2986), signed with its own key. */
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
  signatureSchemeOf,
  type Subject,
  SUBJECT_ALTERNATIVES,
  encodeTagged,
} from "@sagong/rpc/x509";
import { EXTENSION_REQUEST } from "./certificate-request.ts";

export interface RequestContent {
  readonly subject: Subject;
  /** DNS names of the server. Default: none. */
  readonly names?: readonly string[];
  /** IPv4 and IPv6 addresses of the server. */
  readonly addresses: readonly string[];
}

const VERSION_1 = 0n;

/** Returns the request in PEM format. */
export function writeCertificateRequest(content: RequestContent, privateKey: KeyObject): string {
  return pemText("CERTIFICATE REQUEST", encodeCertificateRequest(content, privateKey));
}

/** Returns the request in DER format. */
export function encodeCertificateRequest(
  { subject, names = [], addresses }: RequestContent,
  privateKey: KeyObject,
): Uint8Array {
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
  const { algorithm, hash } = signatureSchemeOf(privateKey);
  const signature = sign(hash, encodeASN1(content), privateKey);
  return encodeASN1(sequence(content, algorithm, encodeBitString(signature)));
}
