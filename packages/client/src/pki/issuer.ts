import { createPrivateKey, X509Certificate } from "node:crypto";
import { type Issuer, subjectKeyId, subjectName } from "@sagong/rpc/x509";
import type { KeyPair } from "./pki.ts";

/** Converts a CA to the form needed for signing. */
export function issuerOf(authority: KeyPair): Issuer {
  const certificate = new X509Certificate(authority.cert);
  return {
    name: subjectName(certificate),
    keyId: subjectKeyId(certificate),
    privateKey: createPrivateKey(authority.key),
  };
}
