/**
 * Parses PKCS #10 certificate requests (RFC 2986). Reads the subject, and checks that a request is
 * signed with its own key.
 */
import { createPublicKey, type KeyObject, verify } from "node:crypto";
import { ASN1Class, type ASN1Value, encodeASN1, parseASN1 } from "@oslojs/asn1";
import { SUBJECT_ALTERNATIVES } from "@sagong/rpc/x509";

export interface CertificateRequest {
  readonly commonName: string;
  readonly organizations: readonly string[];
  /** DER, unchanged from the request. */
  readonly subject: Uint8Array;
  readonly publicKey: KeyObject;
  readonly alternatives: readonly AlternativeName[];
}

/** An alternative name of the subject (RFC 5280, 4.2.1.6), encoded for the certificate. */
export interface AlternativeName {
  readonly kind: "address" | "dns" | "email" | "other" | "uri";
  readonly value: ASN1Value;
}

/** Hash functions by signature algorithm. Null: the algorithm defines its own. */
const HASHES: ReadonlyMap<string, string | null> = new Map([
  ["1.2.840.113549.1.1.11", "sha256"],
  ["1.2.840.113549.1.1.12", "sha384"],
  ["1.2.840.113549.1.1.13", "sha512"],
  ["1.2.840.10045.4.3.2", "sha256"],
  ["1.2.840.10045.4.3.3", "sha384"],
  ["1.2.840.10045.4.3.4", "sha512"],
  ["1.3.101.112", null],
]);

/** Throws if the request is invalid, or is not signed with the key that it contains. */
export function readCertificateRequest(der: Uint8Array): CertificateRequest {
  const [whole] = parseASN1(der);
  const request = whole.sequence();
  const content = request.at(0);
  const algorithm = request.at(1).sequence().at(0).objectIdentifier();
  const hash = [...HASHES].find(([id]) => algorithm.is(id))?.[1];
  if (hash === undefined) throw new Error("x509: cannot verify signature: algorithm unimplemented");
  const [, subject, publicKey, attributes] = content.sequence().elements;
  if (!subject || !publicKey) throw new Error("x509: malformed certificate request");
  const key = createPublicKey({
    key: Buffer.from(encodeASN1(publicKey)),
    format: "der",
    type: "spki",
  });
  if (!verify(hash, encodeASN1(content), key, request.at(2).bitString().bytes))
    throw new Error("x509: the request is not signed by its own key");
  return {
    ...nameOf(subject),
    subject: encodeASN1(subject),
    publicKey: key,
    alternatives: attributes ? alternativeNamesOf(attributes) : [],
  };
}

export const EXTENSION_REQUEST = "1.2.840.113549.1.9.14";
/** Kinds of alternative names by ASN.1 tag. */
const KINDS: Readonly<Record<number, AlternativeName["kind"]>> = {
  1: "email",
  2: "dns",
  6: "uri",
  7: "address",
};

function alternativeNamesOf(attributes: ASN1Value): readonly AlternativeName[] {
  const extensions = elementsOf(attributes)
    .map((one) => one.sequence())
    .filter((one) => one.at(0).objectIdentifier().is(EXTENSION_REQUEST))
    .flatMap((one) => elementsOf(one.at(1)))
    .flatMap((one) => one.sequence().elements)
    .map((one) => one.sequence());
  const found = extensions.find((one) => one.at(0).objectIdentifier().is(SUBJECT_ALTERNATIVES));
  const bytes = found?.elements.at(-1)?.octetString().value;
  if (!bytes) return [];
  const [names] = parseASN1(bytes);
  return names.sequence().elements.map((value) => {
    const kind = value.class === ASN1Class.ContextSpecific ? KINDS[value.tag] : undefined;
    return { kind: kind ?? "other", value };
  });
}

/** The elements of a constructed value, even if it has a context-specific tag. */
function elementsOf(value: ASN1Value): readonly ASN1Value[] {
  const parts: ASN1Value[] = [];
  for (let rest = value.contents(); rest.length > 0;) {
    const [part, size] = parseASN1(rest);
    parts.push(part);
    rest = rest.subarray(size);
  }
  return parts;
}

const COMMON_NAME = "2.5.4.3";
const ORGANIZATION = "2.5.4.10";

function nameOf(name: ASN1Value): Pick<CertificateRequest, "commonName" | "organizations"> {
  const parts = name
    .sequence()
    .elements.flatMap((set) => set.set().elements)
    .map((part) => part.sequence());
  const valuesOf = (id: string): string[] =>
    parts
      .filter((part) => part.at(0).objectIdentifier().is(id))
      .map((part) => Buffer.from(part.at(1).contents()).toString("utf8"));
  return { commonName: valuesOf(COMMON_NAME).at(-1) ?? "", organizations: valuesOf(ORGANIZATION) };
}
