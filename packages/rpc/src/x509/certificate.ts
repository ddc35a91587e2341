/**
 * Writes X.509 certificates (RFC 5280), signed with SHA-256 and ECDSA or RSA. Node can read
 * certificates and sign, but not write certificates.
 */
import { createHash, type KeyObject, randomBytes, sign, type X509Certificate } from "node:crypto";
import {
  ASN1BitString,
  ASN1Boolean,
  ASN1Class,
  type ASN1Encodable,
  ASN1EncodableSet,
  ASN1Form,
  ASN1Integer,
  ASN1Null,
  ASN1OctetString,
  ASN1PrintableString,
  type ASN1Sequence,
  ASN1UTF8String,
  type ASN1Value,
  encodeASN1,
  parseASN1NoLeftoverBytes,
} from "@oslojs/asn1";
import {
  alternativeNames,
  encodeBitString,
  oid,
  pemText,
  sequence,
  SUBJECT_ALTERNATIVES,
  encodeTagged,
  encodeTime,
} from "./der.ts";

/** A subject. Empty parts are omitted from the name. */
export interface Subject {
  readonly commonName: string;
  readonly organization: string;
}

export interface CertificateContent {
  /** A byte array is taken as a subject in DER format, and is copied unchanged. */
  readonly subject: Subject | Uint8Array;
  readonly publicKey: KeyObject;
  /** Default: a hash of the key. */
  readonly keyId?: Uint8Array | undefined;
  readonly notBeforeMs: number;
  readonly notAfterMs: number;
  /** Whether the certificate may sign others. */
  readonly isAuthority: boolean;
  /** The allowed uses of the key. Default: the uses that a server and a client need. */
  readonly usages?: KeyUsages | undefined;
  readonly names: readonly string[];
  /** IPv4 and IPv6 addresses. */
  readonly addresses: readonly string[];
  readonly uris?: readonly string[];
  /** Additional names, each a GeneralName. */
  readonly alternatives?: readonly ASN1Value[] | undefined;
}

export interface KeyUsages {
  /** Bit numbers, counted from the left (RFC 5280, 4.2.1.3). */
  readonly bits: readonly number[];
  /** The extended key usages as object identifiers (RFC 5280 §4.2.1.12). */
  readonly purposes: readonly string[];
}

export interface Issuer {
  /**
   * The issuer's subject in DER format, exactly as in its own certificate, because some clients
   * compare the bytes.
   */
  readonly name: Uint8Array;
  /** The subject key identifier of the issuer's certificate; undefined if it has none. */
  readonly keyId: Uint8Array | undefined;
  /** An ECDSA or RSA key. */
  readonly privateKey: KeyObject;
}

/** Creates a certificate in PEM format. */
export function writeCertificate(content: CertificateContent, issuer: Issuer): string {
  const { subject, publicKey, notBeforeMs, notAfterMs } = content;
  const { algorithm, hash } = signatureSchemeOf(issuer.privateKey);
  const signed = sequence(
    encodeTagged(0, encodeASN1(new ASN1Integer(VERSION_3))),
    new ASN1Integer(serialNumber()),
    algorithm,
    parseASN1NoLeftoverBytes(issuer.name),
    sequence(encodeTime(notBeforeMs), encodeTime(notAfterMs)),
    parseASN1NoLeftoverBytes(subject instanceof Uint8Array ? subject : encodeName(subject)),
    parseASN1NoLeftoverBytes(publicKey.export({ type: "spki", format: "der" })),
    encodeTagged(EXTENSIONS, encodeASN1(sequence(...extensions(content, issuer)))),
  );
  const signature = sign(hash, encodeASN1(signed), issuer.privateKey);
  return pemText(
    "CERTIFICATE",
    encodeASN1(sequence(signed, algorithm, encodeBitString(signature))),
  );
}

/** The signature algorithm for an RSA, Ed25519 or ECDSA key, and the hash to pass to `sign()`. */
export function signatureSchemeOf({ asymmetricKeyType: type }: KeyObject): {
  readonly algorithm: ASN1Encodable;
  readonly hash: string | null;
} {
  if (type === "ed25519") return { algorithm: ED25519, hash: null };
  return { algorithm: type === "rsa" ? RSA_WITH_SHA256 : ECDSA_WITH_SHA256, hash: "sha256" };
}

/** Encodes a subject in DER format. */
export function encodeName({ commonName, organization }: Subject): Uint8Array {
  const part = (id: string, value: string): ASN1Encodable => {
    const bytes = Buffer.from(value, "utf8");
    const text = PRINTABLE.test(value) ? new ASN1PrintableString(bytes) : new ASN1UTF8String(bytes);
    return new ASN1EncodableSet([sequence(oid(id), text)]);
  };
  return encodeASN1(
    sequence(
      ...(organization === "" ? [] : [part("2.5.4.10", organization)]),
      ...(commonName === "" ? [] : [part("2.5.4.3", commonName)]),
    ),
  );
}

/** The characters that a PrintableString may contain. Other tools use this type whenever possible. */
const PRINTABLE = /^[A-Za-z0-9 '()+,./:=?-]*$/;

/** An identifier for the key (RFC 5280, 4.2.1.2). SHA-1 is sufficient, because it does not protect anything. */
export function keyIdentifier(key: KeyObject): Uint8Array {
  const spki = parseASN1NoLeftoverBytes(key.export({ type: "spki", format: "der" })).sequence();
  return createHash("sha1").update(spki.at(1).bitString().bytes).digest();
}

/** The subject of a certificate in DER format, with its original bytes. */
export function subjectName(certificate: X509Certificate): Uint8Array {
  const content = contentOf(certificate);
  // Version 1 omits its number, so the other parts are one position earlier.
  const hasVersion = content.at(0).class === ASN1Class.ContextSpecific;
  return encodeASN1(content.at(hasVersion ? 5 : 4));
}

/** The subject key identifier; undefined if the certificate has none. */
export function subjectKeyId(certificate: X509Certificate): Uint8Array | undefined {
  return extensionOf(certificate, SUBJECT_KEY_ID)?.octetString().value;
}

/** The certificate's ID in ACME (RFC 9773, 4.1); undefined without an authority key identifier. */
export function renewalIdOf(certificate: X509Certificate): string | undefined {
  const fields = extensionOf(certificate, AUTHORITY_KEY_ID)?.sequence().elements;
  const keyId = fields?.find(({ tag }) => tag === 0);
  if (!keyId) return undefined;
  const serial = contentOf(certificate).at(1);
  return [keyId, serial].map((one) => Buffer.from(one.contents()).toString("base64url")).join(".");
}

/** The content of an extension; undefined if the certificate does not have it. */
export function extensionOf(certificate: X509Certificate, id: string): ASN1Value | undefined {
  const last = contentOf(certificate).elements.at(-1);
  if (last?.class !== ASN1Class.ContextSpecific || last.tag !== EXTENSIONS) return undefined;
  const extensions = parseASN1NoLeftoverBytes(last.contents()).sequence().elements;
  const found = extensions
    .map((one) => one.sequence())
    .find((one) => one.at(0).objectIdentifier().is(id));
  const value = found?.elements.at(-1)?.octetString().value;
  return value && parseASN1NoLeftoverBytes(value);
}

function contentOf({ raw }: X509Certificate): ASN1Sequence {
  return parseASN1NoLeftoverBytes(raw).sequence().at(0).sequence();
}

const EXTENSIONS = 3;
const SUBJECT_KEY_ID = "2.5.29.14";
const AUTHORITY_KEY_ID = "2.5.29.35";
const VERSION_3 = 2n;
const SERIAL_BYTES = 16;

/** A positive serial number with 126 random bits. */
function serialNumber(): bigint {
  const bytes = randomBytes(SERIAL_BYTES);
  bytes[0] = ((bytes[0] ?? 0) & 0x7f) | 0x40;
  return BigInt(`0x${bytes.toString("hex")}`);
}

function extensions(content: CertificateContent, issuer: Issuer): ASN1Encodable[] {
  const { isAuthority, publicKey, names, addresses, uris } = content;
  const { bits: used, purposes } = content.usages ?? (isAuthority ? AUTHORITY_USAGES : LEAF_USAGES);
  const alternatives = [
    ...(content.alternatives ?? []),
    ...alternativeNames(names, addresses, uris),
  ];
  // Strict clients (Python from 3.13 on) require both identifiers.
  return [
    extension(SUBJECT_KEY_ID, new ASN1OctetString(content.keyId ?? keyIdentifier(publicKey))),
    ...(issuer.keyId
      ? [extension(AUTHORITY_KEY_ID, sequence(encodeTagged(0, issuer.keyId, ASN1Form.Primitive)))]
      : []),
    extension("2.5.29.19", sequence(...(isAuthority ? [new ASN1Boolean(true)] : [])), true),
    ...(used.length > 0 ? [extension("2.5.29.15", bitString(used), true)] : []),
    ...(purposes.length > 0 ? [extension("2.5.29.37", sequence(...purposes.map(oid)))] : []),
    ...(alternatives.length > 0
      ? [extension(SUBJECT_ALTERNATIVES, sequence(...alternatives))]
      : []),
  ];
}

function extension(id: string, value: ASN1Encodable, isCritical = false): ASN1Encodable {
  return sequence(
    oid(id),
    ...(isCritical ? [new ASN1Boolean(true)] : []),
    new ASN1OctetString(encodeASN1(value)),
  );
}

const ECDSA_WITH_SHA256 = sequence(oid("1.2.840.10045.4.3.2"));
const ED25519 = sequence(oid("1.3.101.112"));
const RSA_WITH_SHA256 = sequence(oid("1.2.840.113549.1.1.11"), new ASN1Null());
/** Bit 0 allows digital signatures, and bit 5 allows signing certificates. */
const AUTHORITY_USAGES: KeyUsages = { bits: [0, 5], purposes: [] };
const LEAF_USAGES: KeyUsages = {
  bits: [0],
  purposes: ["1.3.6.1.5.5.7.3.1", "1.3.6.1.5.5.7.3.2"],
};

/** A bit string without trailing zeros, as DER requires. */
function bitString(set: readonly number[]): ASN1Encodable {
  const length = Math.max(...set) + 1;
  const bytes = new Uint8Array(Math.ceil(length / 8));
  for (const bit of set) bytes[bit >> 3] = (bytes[bit >> 3] ?? 0) | (0x80 >> (bit & 7));
  return new ASN1BitString(bytes, length);
}
