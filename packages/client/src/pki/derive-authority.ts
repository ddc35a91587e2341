import {
  createECDH,
  createPrivateKey,
  createPublicKey,
  hkdfSync,
  X509Certificate,
} from "node:crypto";
import { encodeName, keyIdentifier } from "@sagong/rpc/x509";
import { type Authority, signAuthority } from "./certificate-authority.ts";
import type { KeyPair } from "./key-pair-files.ts";

const P256_BYTES = 32;

/**
 * Returns a separate root CA whose key is derived from the key of `source` (HKDF, RFC 5869).
 * Neither CA signs the other, so trusting one never trusts the other. Every machine with `source`
 * gets the same key, so no file must be shared or backed up. Both CAs have the same validity.
 * Keep the derivation unchanged: pods would distrust each other during an upgrade.
 */
export function deriveAuthority(source: KeyPair, commonName: string): Authority {
  const { d: secret } = createPrivateKey(source.key).export({ format: "jwk" });
  if (!secret) throw new Error(`Cannot derive the CA ${commonName}: expected an ECDSA or RSA key`);
  const scalar = Buffer.from(hkdfSync("sha256", secret, "", commonName, P256_BYTES));
  const curve = createECDH("prime256v1");
  curve.setPrivateKey(scalar);
  const point = curve.getPublicKey().subarray(1);
  const x = point.subarray(0, P256_BYTES).toString("base64url");
  const y = point.subarray(P256_BYTES).toString("base64url");
  const key = { kty: "EC", crv: "P-256", d: scalar.toString("base64url"), x, y };
  const privateKey = createPrivateKey({ key, format: "jwk" });
  const publicKey = createPublicKey(privateKey);
  const name = encodeName({ commonName, organization: "" });
  const { validFrom, validTo } = new X509Certificate(source.cert);
  const validity = { notBeforeMs: Date.parse(validFrom), notAfterMs: Date.parse(validTo) };
  return signAuthority({ name, keyId: keyIdentifier(publicKey), privateKey }, publicKey, validity);
}
