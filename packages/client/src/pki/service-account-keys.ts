/**
 * Keys for service account tokens. One key signs tokens, and all keys verify them. A new key can
 * thus be introduced while tokens signed by the old key are still in use
 * (`--service-account-key-file`).
 */
import { createHash, createPublicKey, type KeyObject } from "node:crypto";

export interface ServiceAccountKey {
  /** Id of the public key, computed like in Kubernetes (pkg/serviceaccount, keyIDFromPublicKey). */
  readonly id: string;
  /** Signature algorithm with its JOSE name. */
  readonly algorithm: string;
  readonly key: KeyObject;
}

export interface ServiceAccountKeysOptions {
  /** Called when a token is issued or checked for the first time. */
  readonly openKey: () => KeyObject;
  /** Additional public keys whose tokens are accepted. */
  readonly others?: readonly KeyObject[] | undefined;
}

const PEM = /-----BEGIN ([A-Z ]+)-----[^-]+-----END \1-----/g;
const CURVES: ReadonlyMap<string | undefined, string> = new Map([
  ["prime256v1", "ES256"],
  ["secp384r1", "ES384"],
  ["secp521r1", "ES512"],
]);

export class ServiceAccountKeys {
  readonly #options: ServiceAccountKeysOptions;
  #signing: ServiceAccountKey | undefined;
  #verifying: readonly ServiceAccountKey[] | undefined;

  constructor(options: ServiceAccountKeysOptions) {
    this.#options = options;
  }

  /** The signing key, with its private part. */
  get signing(): ServiceAccountKey {
    return (this.#signing ??= serviceAccountKeyOf(this.#options.openKey()));
  }

  /** Public keys for verification. The signing key comes first. */
  get verifying(): readonly ServiceAccountKey[] {
    if (this.#verifying) return this.#verifying;
    const own = serviceAccountKeyOf(createPublicKey(this.signing.key));
    const others = (this.#options.others ?? []).map(serviceAccountKeyOf);
    this.#verifying = [own, ...others.filter(({ id }) => id !== own.id)];
    return this.#verifying;
  }
}

/** Throws if the key type does not support tokens. */
export function serviceAccountKeyOf(key: KeyObject): ServiceAccountKey {
  const half = key.type === "private" ? createPublicKey(key) : key;
  const der = half.export({ type: "spki", format: "der" });
  const id = createHash("sha256").update(der).digest("base64url");
  const { asymmetricKeyType: type, asymmetricKeyDetails: details } = key;
  const algorithm = type === "rsa" ? "RS256" : CURVES.get(details?.namedCurve);
  if (algorithm === undefined)
    throw new Error(
      `a key of type ${type ?? key.type}, expected RSA, or ECDSA on P-256, P-384 or P-521`,
    );
  return { id, algorithm, key };
}

/** All public keys in a text that may contain private keys and certificates. Throws if there is none. */
export function publicKeysIn(pem: string): readonly KeyObject[] {
  const keys = (pem.match(PEM) ?? [])
    .filter((block) => !block.startsWith("-----BEGIN EC PARAMETERS-----"))
    .map((block) => createPublicKey(block));
  if (keys.length === 0)
    throw new Error("data does not contain any valid RSA or ECDSA public keys");
  for (const key of keys) serviceAccountKeyOf(key);
  return keys;
}
