/**
 * Encodes and decodes JSON Web Tokens (RFC 7519) in their compact form, using Node.js'
 * cryptography. The key determines the signature algorithm. Tokens that name another algorithm are
 * refused.
 */
import { sign, verify } from "node:crypto";
import { limitJsonDepth } from "@sagong/base";
import type { ServiceAccountKey } from "./service-account-keys.ts";

/** Claims of a token. Times are in seconds since 1970. */
export interface TokenClaims {
  readonly iss: string;
  readonly sub: string;
  readonly aud: readonly string[];
  readonly exp: number;
  readonly iat: number;
  readonly nbf: number;
  readonly jti: string;
  readonly "kubernetes.io": {
    readonly namespace: string;
    readonly serviceaccount: NamedUid;
    readonly pod?: NamedUid;
    readonly secret?: NamedUid;
    readonly node?: Partial<NamedUid>;
    /**
     * The expiry that was requested. Set if the token's lifetime was extended for clients that do
     * not renew tokens.
     */
    readonly warnafter?: number;
  };
}

/**
 * Claims of a token that is stored in a Secret. The token is valid as long as the Secret exists.
 */
export interface SecretTokenClaims {
  readonly iss: "kubernetes/serviceaccount";
  readonly sub: string;
  readonly "kubernetes.io/serviceaccount/namespace": string;
  readonly "kubernetes.io/serviceaccount/secret.name": string;
  readonly "kubernetes.io/serviceaccount/service-account.name": string;
  readonly "kubernetes.io/serviceaccount/service-account.uid": string;
}

export interface NamedUid {
  readonly name: string;
  readonly uid: string;
}

/** Signatures are two concatenated numbers (RFC 7518 §3.4), whereas certificates use ASN.1. */
const ENCODING = "ieee-p1363";

export function signToken(
  claims: SecretTokenClaims | TokenClaims,
  { id, algorithm, key }: ServiceAccountKey,
): string {
  const signed = `${encodeSegment({ alg: algorithm, kid: id })}.${encodeSegment(claims)}`;
  const signature = sign(hashOf(algorithm), Buffer.from(signed), { key, dsaEncoding: ENCODING });
  return `${signed}.${signature.toString("base64url")}`;
}

/** Undefined if the text is not a token that was signed with one of the keys. */
export function readToken(
  text: string,
  keys: readonly ServiceAccountKey[],
): SecretTokenClaims | TokenClaims | undefined {
  const [head = "", claims = "", signature = "", ...rest] = text.split(".");
  if (rest.length > 0) return undefined;
  const { alg, kid } = parseTokenHeader(head);
  const named = keys.filter(({ id }) => id === kid);
  const signed = Buffer.from(`${head}.${claims}`);
  const shown = Buffer.from(signature, "base64url");
  const isSigned = (named.length > 0 ? named : keys).some(
    ({ algorithm, key }) =>
      algorithm === alg && verify(hashOf(algorithm), signed, { key, dsaEncoding: ENCODING }, shown),
  );
  return isSigned ? (decodeSegment(claims) as SecretTokenClaims | TokenClaims) : undefined; // Signed by the server.
}

function hashOf(algorithm: string): string {
  return `sha${algorithm.slice(-3)}`;
}

function parseTokenHeader(text: string): { readonly alg?: unknown; readonly kid?: unknown } {
  try {
    // The header can be any JSON value.
    return (decodeSegment(text) as { readonly alg?: unknown } | null) ?? {};
  } catch (error) {
    if (error instanceof SyntaxError) return {};
    throw error;
  }
}

function encodeSegment(value: unknown): string {
  return Buffer.from(JSON.stringify(value)).toString("base64url");
}

function decodeSegment(text: string): unknown {
  return JSON.parse(limitJsonDepth(Buffer.from(text, "base64url").toString("utf8")));
}
