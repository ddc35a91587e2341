/** Reads the public key of a PodCertificateRequest. */
import { constants, createPublicKey, type KeyObject, verify } from "node:crypto";
import type { PodCertificateRequestSpec } from "@sagong/api/gen/certificates-v1";
import type { FieldErrors } from "@sagong/api/validation";
import { errorText } from "@sagong/base";
import { readCertificateRequest } from "@sagong/client/pki";

/** v1beta1 also has an older form of the key. */
interface Spec extends PodCertificateRequestSpec {
  readonly pkixPublicKey?: string;
  readonly proofOfPossession?: string;
}

const MAX_KEY_BYTES = 10 * 1_024;

/** Reports an error unless the key is supported, and the requester has proved that it owns the key. */
export function readRequestedKey(spec: Spec, errors: FieldErrors): KeyObject | undefined {
  const { stubPKCS10Request: stub, pkixPublicKey = "", proofOfPossession } = spec;
  if ([pkixPublicKey, proofOfPossession].filter(Boolean).length !== (stub ? 0 : 2)) {
    const why =
      "exactly one of (stubPKCS10Request) or (pkixPublicKey, proofOfPossession) must be set";
    errors.invalidWithoutValue("spec", why);
    return undefined;
  }
  const at = stub ? "spec.stubPKCS10Request" : "spec.pkixPublicKey";
  const der = Buffer.from(stub || pkixPublicKey, "base64");
  if (der.length > MAX_KEY_BYTES) {
    errors.tooLong(at, MAX_KEY_BYTES);
    return undefined;
  }
  try {
    const key = stub ? readCertificateRequest(der).publicKey : readBetaKey(der, spec);
    checkKeyType(key, at, errors);
    return key;
  } catch (error) {
    const form = stub ? "PKCS#10 CSR" : "PKIX-serialized public key";
    errors.invalidWithoutValue(at, `must be a valid ${form}: ${errorText(error)}`);
    return undefined;
  }
}

function readBetaKey(der: Buffer, { podUID, proofOfPossession = "" }: Spec): KeyObject {
  const key = createPublicKey({ key: der, format: "der", type: "spki" });
  const hash = key.asymmetricKeyType === "ed25519" ? null : "sha256";
  const verifier = { key, padding: constants.RSA_PKCS1_PSS_PADDING };
  if (verify(hash, Buffer.from(podUID), verifier, Buffer.from(proofOfPossession, "base64")))
    return key;
  throw new Error("could not verify proof-of-possession signature");
}

function checkKeyType(key: KeyObject, at: string, errors: FieldErrors): void {
  const { asymmetricKeyType: type = "" } = key;
  const { namedCurve = "", modulusLength: bits = 0 } = key.asymmetricKeyDetails ?? {};
  if (type === "ec" && !["prime256v1", "secp384r1", "secp521r1"].includes(namedCurve))
    errors.invalid(
      at,
      `curve ${namedCurve}`,
      "elliptic public keys must use curve P256, P384, or P521",
    );
  if (type === "rsa" && ![3_072, 4_096].includes(bits))
    errors.invalid(at, `${bits}-bit modulus`, "RSA keys must have modulus size 3072 or 4096");
  if (!["ec", "ed25519", "rsa"].includes(type))
    errors.invalid(
      at,
      type,
      "unknown public key type; supported types are Ed25519, ECDSA, and RSA",
    );
}
