/**
 * Parses kube-apiserver's `--encryption-provider-config`: an EncryptionConfiguration with a list of
 * providers per resource. The first provider is used for writing, all of them for reading.
 */
import { parseKubernetesYaml } from "@sagong/api/codec";
import { aesCbc, aesGcm, createSecretboxCipher, type ValueCipher } from "./value-cipher.ts";

/** An invalid configuration. The message names the field, but never contains a key's secret. */
export class EncryptionConfigurationError extends Error {
  override readonly name: string = "EncryptionConfigurationError";
}

export interface EncryptionRule {
  /** For example `secrets`, `deployments.apps`, `*.` for the core group, `*.apps` or `*.*`. */
  readonly resources: readonly string[];
  readonly providers: readonly Provider[];
}

export interface Provider {
  /** Prefix of each value. Empty for `identity`. */
  readonly prefix: string;
  /** The first key is used for writing. Empty: values are stored without encryption. */
  readonly keys: readonly { readonly name: string; readonly cipher: ValueCipher }[];
}

type Tree = Readonly<Record<string, unknown>>;

interface ProviderType {
  readonly keyBytes: readonly number[];
  readonly cipher: (secret: Uint8Array) => ValueCipher | Promise<ValueCipher>;
}

const AES_KEY_BYTES = [16, 24, 32];
const PROVIDERS: Readonly<Record<string, ProviderType>> = {
  aesgcm: { keyBytes: AES_KEY_BYTES, cipher: aesGcm },
  aescbc: { keyBytes: AES_KEY_BYTES, cipher: aesCbc },
  secretbox: { keyBytes: [32], cipher: createSecretboxCipher },
};
const IDENTITY: Provider = { prefix: "", keys: [] };

/** Rejects with `EncryptionConfigurationError`. */
export async function parseEncryptionConfiguration(
  text: string,
): Promise<readonly EncryptionRule[]> {
  const { kind, apiVersion, resources } = asRecord(parseConfigurationYaml(text));
  if (kind !== "EncryptionConfiguration" || apiVersion !== "apiserver.config.k8s.io/v1")
    throw error("kind", "expected EncryptionConfiguration of apiserver.config.k8s.io/v1");
  return Promise.all(
    requireNonEmptyList(resources, "resources").map(async (rule, i) => {
      const at = `resources[${i}]`;
      const { resources: names, providers } = asRecord(rule);
      return {
        resources: resourcesOf(names, `${at}.resources`),
        providers: await Promise.all(
          requireNonEmptyList(providers, `${at}.providers`).map((one, j) =>
            providerOf(asRecord(one), `${at}.providers[${j}]`),
          ),
        ),
      };
    }),
  );
}

async function providerOf(given: Tree, at: string): Promise<Provider> {
  const [name = "", ...others] = Object.keys(given);
  if (others.length > 0) {
    const why = "more than one provider specified in a single element";
    throw error(at, `${why}, should split into different list elements`);
  }
  if (name === "identity") return IDENTITY;
  if (name === "kms") {
    const known = [...Object.keys(PROVIDERS), "identity"].join(", ");
    throw error(`${at}.kms`, `KMS providers are not in Sagong: expected one of ${known}`);
  }
  const type = Object.hasOwn(PROVIDERS, name) ? PROVIDERS[name] : undefined;
  if (!type) {
    const why = "provider does not contain any of the expected providers";
    throw error(at, `${why}: AESGCM, AESCBC, Secretbox, Identity`);
  }
  const keysAt = `${at}.${name}.keys`;
  const keys = requireNonEmptyList(asRecord(given[name])["keys"], keysAt).map((key, i) =>
    keyOf(asRecord(key), { type, at: `${keysAt}[${i}]` }),
  );
  return { prefix: `k8s:enc:${name}:v1:`, keys: await Promise.all(keys) };
}

async function keyOf(
  { name, secret }: Tree,
  { type, at }: { readonly type: ProviderType; readonly at: string },
): Promise<Provider["keys"][number]> {
  if (typeof name !== "string" || name === "")
    throw error(`${at}.name`, "name is a mandatory field for a key");
  // The key's name is part of the prefix, which ends with a colon.
  if (name.includes(":")) throw error(`${at}.name`, `"${name}" must not contain ':'`);
  if (typeof secret !== "string" || secret === "")
    throw error(`${at}.secret`, "secret is a mandatory field for a key");
  const bytes = Buffer.from(secret, "base64");
  if (bytes.toString("base64").replace(/=+$/, "") !== secret.replace(/=+$/, ""))
    throw error(`${at}.secret`, "secrets must be base64 encoded");
  if (!type.keyBytes.includes(bytes.length)) {
    const expected = `expected one of [${type.keyBytes.join(" ")}]`;
    throw error(
      `${at}.secret`,
      `secret is not of the expected length, got ${bytes.length}, ${expected}`,
    );
  }
  return { name, cipher: await type.cipher(bytes) };
}

function resourcesOf(given: unknown, at: string): readonly string[] {
  const names = requireNonEmptyList(given, at).map((name, i) => {
    if (typeof name !== "string" || name === "") throw error(`${at}[${i}]`, "expected a resource");
    const why = resourceNameError(name);
    if (why !== undefined) throw error(`${at}[${i}]`, `${JSON.stringify(name)}: ${why}`);
    return name;
  });
  const masked = names.find((name, i) =>
    names.some((other, j) => i !== j && other !== name && wildcardCovers(other, name)),
  );
  if (masked !== undefined || new Set(names).size < names.length) {
    const such = "using overlapping resources such as 'secrets' and '*.' in the same resource list";
    throw error(at, `${such} is not allowed as they will be masked`);
  }
  return names;
}

function resourceNameError(name: string): string | undefined {
  if (name !== name.toLowerCase()) return "resource name should not contain capital letters";
  if (name === "*")
    return "use '*.' to encrypt all the resources from core API group or *.* to encrypt all resources";
  const { resource, group } = split(name);
  if (group === "*" && resource !== "*")
    return "encrypting the same resource across groups is not supported";
  if (group === "extensions")
    return "'extensions' group has been removed and cannot be used for encryption";
  return undefined;
}

/** Whether the wildcard covers the resource `name`. */
function wildcardCovers(wildcard: string, name: string): boolean {
  const { resource, group } = split(wildcard);
  return resource === "*" && (group === "*" || group === split(name).group);
}

function split(name: string): { readonly resource: string; readonly group: string } {
  const at = name.indexOf(".");
  return at < 0
    ? { resource: name, group: "" }
    : { resource: name.slice(0, at), group: name.slice(at + 1) };
}

function requireNonEmptyList(value: unknown, at: string): readonly unknown[] {
  if (Array.isArray(value) && value.length > 0) return value as readonly unknown[];
  throw error(at, `at least one ${at} is required`);
}

function asRecord(value: unknown): Tree {
  return Object(value) as Tree; // `Object()` accepts any value.
}

/** Hides the parser's error message, because it quotes the line, which may contain a secret. */
function parseConfigurationYaml(text: string): unknown {
  try {
    return parseKubernetesYaml(text);
  } catch {
    throw new EncryptionConfigurationError("expected an EncryptionConfiguration in YAML");
  }
}

function error(at: string, why: string): EncryptionConfigurationError {
  return new EncryptionConfigurationError(`${at}: ${why}`);
}
