/** Building blocks for certificates and certificate requests (X.690, DER). */
import {
  ASN1BitString,
  ASN1Class,
  type ASN1Encodable,
  ASN1EncodableSequence,
  ASN1Form,
  ASN1GeneralizedTime,
  ASN1ObjectIdentifier,
  ASN1UTCTime,
  ASN1Value,
  encodeObjectIdentifier,
} from "@oslojs/asn1";

/** The bytes of an IPv4 or IPv6 address, as in a certificate. */
export function addressBytes(address: string): Uint8Array {
  if (!address.includes(":")) return Uint8Array.from(address.split("."), Number);
  // The URL parser normalizes every form of an address (`::ffff:1.2.3.4`).
  const [head = "", tail] = new URL(`http://[${address}]/`).hostname.slice(1, -1).split("::");
  const groups = (text = ""): number[] =>
    text === "" ? [] : text.split(":").map((group) => Number.parseInt(group, 16));
  const [first, last] = [groups(head), groups(tail)];
  const zeros = Array.from({ length: 8 - first.length - last.length }, () => 0);
  return Uint8Array.from(
    [...first, ...zeros, ...last].flatMap((group) => [group >> 8, group & 0xff]),
  );
}

export function oid(id: string): ASN1Encodable {
  return new ASN1ObjectIdentifier(encodeObjectIdentifier(id));
}

export function sequence(...elements: readonly ASN1Encodable[]): ASN1Encodable {
  return new ASN1EncodableSequence([...elements]);
}

export function encodeTagged(
  tag: number,
  content: Uint8Array,
  form: ASN1Form = ASN1Form.Constructed,
): ASN1Encodable {
  return new ASN1Value(ASN1Class.ContextSpecific, form, tag, content);
}

export function encodeBitString(bytes: Uint8Array): ASN1Encodable {
  return new ASN1BitString(bytes, bytes.length * 8);
}

/** Encodes a time, with a two-digit year up to 2049 and a four-digit one from then on (RFC 5280, 4.1.2.5). */
export function encodeTime(ms: number): ASN1Encodable {
  const date = new Date(ms);
  const year = date.getUTCFullYear();
  const rest = [
    date.getUTCMonth() + 1,
    date.getUTCDate(),
    date.getUTCHours(),
    date.getUTCMinutes(),
    date.getUTCSeconds(),
  ] as const;
  return year < 2050
    ? new ASN1UTCTime(year % 100, ...rest)
    : new ASN1GeneralizedTime(year, ...rest, 0);
}

/** Converts DER to PEM. */
export function pemText(label: string, der: Uint8Array): string {
  const lines =
    Buffer.from(der)
      .toString("base64")
      .match(/.{1,64}/g) ?? [];
  return `-----BEGIN ${label}-----\n${lines.join("\n")}\n-----END ${label}-----\n`;
}

/** The subject's names and addresses, each as a GeneralName (RFC 5280, 4.2.1.6). */
export function alternativeNames(
  names: readonly string[],
  addresses: readonly string[],
  uris: readonly string[] = [],
): readonly ASN1Encodable[] {
  return [
    ...names.map((name) => encodeTagged(2, Buffer.from(name, "ascii"), ASN1Form.Primitive)),
    ...uris.map((uri) => encodeTagged(6, Buffer.from(uri, "ascii"), ASN1Form.Primitive)),
    ...addresses.map((address) => encodeTagged(7, addressBytes(address), ASN1Form.Primitive)),
  ];
}

export const SUBJECT_ALTERNATIVES = "2.5.29.17";
