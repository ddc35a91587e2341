/**
 * Encryption of stored objects. For each resource, the first provider is used for writing, and all
 * providers are used for reading. Thus keys can be changed while the cluster runs: add the new key
 * after the old one, make it the first, write all objects again, and remove the old key. Past
 * values in the `history` are not rewritten, so reading them still needs the old keys.
 */
import { ApiError, type KubeObject } from "@sagong/api";
import { writeJson } from "@sagong/api/codec";
import { errorText } from "@sagong/base";
import { STORE_ROOT } from "../key-path.ts";
import type { EncryptionRule, Provider } from "./encryption-configuration.ts";
import { type StoredKind, storedKindOf } from "./stored-kinds.ts";

/** Prefix of all values that Kubernetes encrypts. */
const ENCRYPTED = Buffer.from("k8s:enc:");
const COLON = 0x3a;
/** Earlier releases applied no rule to these folders. Their plain values must stay readable. */
const ONCE_PLAIN = [
  "/clustertrustbundles/",
  "/compositepodgroups/",
  "/devicetaintrules/",
  "/evictionrequests/",
  "/evictions/",
  "/leasecandidates/",
  "/podcertificaterequests/",
  "/podgroups/",
  "/resourcepoolstatusrequests/",
  "/storageversionmigrations/",
  "/storageversions/",
  "/workloads/",
];

export interface DecryptedValue {
  readonly bytes: Uint8Array;
  /** Whether a write would use another key. */
  readonly isStale: boolean;
}

export class Encryption {
  #rules: readonly EncryptionRule[];
  /** Providers by resource. */
  readonly #providers = new Map<string, readonly Provider[]>();

  constructor(rules: readonly EncryptionRule[]) {
    this.#rules = rules;
  }

  /** Replaces the rules for all following reads and writes. */
  replace(rules: readonly EncryptionRule[]): void {
    this.#rules = rules;
    this.#providers.clear();
  }

  /**
   * Encrypts an object; undefined if it is stored without encryption. Like in Kubernetes, the
   * encrypted content is JSON with the object's type.
   */
  encrypt(key: string, object: KubeObject): Uint8Array | undefined {
    const stored = storedKindOf(key);
    const [provider] = this.#providersOf(stored);
    const [first] = provider?.keys ?? [];
    if (!provider || !first) return undefined;
    const plain = Buffer.from(writeJson({ ...stored?.type, ...object }));
    const sealed = first.cipher.seal(plain, `${STORE_ROOT}${key}`);
    return Buffer.concat([Buffer.from(`${provider.prefix}${first.name}:`), sealed]);
  }

  /** Throws `ApiError` InternalError if no provider can decrypt the value. */
  open(key: string, bytes: Uint8Array): DecryptedValue {
    const providers = this.#providersOf(storedKindOf(key));
    if (!isEncrypted(bytes)) {
      const at = providers.findIndex(({ prefix }) => prefix === "");
      if (at >= 0 || providers.length === 0) return { bytes, isStale: at > 0 };
      if (ONCE_PLAIN.some((folder) => key.startsWith(folder))) return { bytes, isStale: true };
      throw decryptionError(key, "no matching prefix found");
    }
    const value = Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length);
    const mistakes: string[] = [];
    for (const [i, { prefix, keys }] of providers.entries()) {
      if (prefix === "" || !value.subarray(0, prefix.length).equals(Buffer.from(prefix))) continue;
      const end = value.indexOf(COLON, prefix.length);
      const name = value.toString("utf8", prefix.length, end);
      for (const [j, one] of keys.entries()) {
        if (one.name !== name) continue;
        try {
          const plain = one.cipher.open(value.subarray(end + 1), `${STORE_ROOT}${key}`);
          return { bytes: plain, isStale: i + j > 0 };
        } catch (error) {
          mistakes.push(errorText(error)); // Another key may have the same name.
        }
      }
    }
    throw decryptionError(key, mistakes.join("; ") || "no matching prefix found");
  }

  /**
   * The providers for a resource. Empty if no rule applies. The resource's values are then not
   * examined.
   */
  #providersOf(stored: StoredKind | undefined): readonly Provider[] {
    if (!stored) return [];
    const { group, resource } = stored;
    const name = group === "" ? resource : `${resource}.${group}`;
    const known = this.#providers.get(name);
    if (known) return known;
    const found = this.#find([name, `*.${group}`, "*.*"]);
    this.#providers.set(name, found);
    return found;
  }

  /** The rules with the most specific name apply. If there are several, their providers are combined in order. */
  #find(names: readonly string[]): readonly Provider[] {
    for (const name of names) {
      const rules = this.#rules.filter(({ resources }) => resources.includes(name));
      if (rules.length > 0) return rules.flatMap(({ providers }) => providers);
    }
    return [];
  }
}

export function isEncrypted(bytes: Uint8Array): boolean {
  if (bytes[0] !== ENCRYPTED[0]) return false;
  return ENCRYPTED.equals(bytes.subarray(0, ENCRYPTED.length));
}

function decryptionError(key: string, why: string): ApiError {
  const place = JSON.stringify(`${STORE_ROOT}${key}`);
  return new ApiError(
    "InternalError",
    `Internal error occurred: unable to transform key ${place}: ${why}`,
  );
}
