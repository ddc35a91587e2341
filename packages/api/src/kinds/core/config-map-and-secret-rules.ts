/** Validation of config maps and secrets: keys, sizes, required keys of a secret's type, and immutable data. */
import { decodeUtf8, limitJsonDepth } from "@sagong/base";
import { base64ByteLength, decodeBase64 } from "../../codec/base64.ts";
import { equalTrees } from "../../codec/json-tree.ts";
import type { ConfigMap, Secret } from "../../gen/core-v1.ts";
import { exceedsByteLimit } from "../../meta/byte-size.ts";
import { configKeyErrors } from "../../meta/formats.ts";
import { checkFormat } from "../../validation/checks.ts";
import type { FieldErrors } from "../../validation/field-errors.ts";

/** Maximum size of an object's data: 1 MiB. */
const MAX_BYTES = 1024 * 1024;
const KEY = checkFormat(configKeyErrors);

export function validateConfigMap(
  { data = {}, binaryData = {} }: ConfigMap,
  errors: FieldErrors,
): void {
  for (const key of Object.keys(data)) {
    KEY(key, `data[${key}]`, errors);
    if (Object.hasOwn(binaryData, key))
      errors.invalid(`data[${key}]`, key, "duplicate of key present in binaryData");
  }
  let bytes = 0;
  for (const [key, value] of Object.entries(binaryData)) {
    KEY(key, `binaryData[${key}]`, errors);
    bytes += base64ByteLength(value);
  }
  if (exceedsByteLimit(Object.values(data), MAX_BYTES - bytes)) errors.tooLong("", MAX_BYTES);
}

export function validateConfigMapUpdate(
  now: ConfigMap,
  before: ConfigMap,
  errors: FieldErrors,
): void {
  if (!before.immutable) return;
  if (!now.immutable) reportImmutable("immutable", errors);
  if (!equalTrees(now.data ?? {}, before.data ?? {})) reportImmutable("data", errors);
  if (!equalTrees(now.binaryData ?? {}, before.binaryData ?? {}))
    reportImmutable("binaryData", errors);
}

const SSH_KEY = "ssh-privatekey";
/** The required keys for each type of secret. */
const REQUIRED_KEYS: ReadonlyMap<string, readonly string[]> = new Map([
  ["kubernetes.io/tls", ["tls.crt", "tls.key"]],
  ["kubernetes.io/ssh-auth", [SSH_KEY]],
  ["kubernetes.io/dockerconfigjson", [".dockerconfigjson"]],
  ["kubernetes.io/dockercfg", [".dockercfg"]],
]);
/** Keys whose value must be JSON. */
const JSON_KEYS: ReadonlyMap<string, string> = new Map([
  ["kubernetes.io/dockerconfigjson", ".dockerconfigjson"],
  ["kubernetes.io/dockercfg", ".dockercfg"],
]);
const ACCOUNT = "kubernetes.io/service-account.name";

export function validateSecret(
  { metadata, type = "", data = {} }: Secret,
  errors: FieldErrors,
): void {
  let bytes = 0;
  for (const [key, value] of Object.entries(data)) {
    KEY(key, `data[${key}]`, errors);
    bytes += base64ByteLength(value);
  }
  if (bytes > MAX_BYTES) errors.tooLong("data", MAX_BYTES);
  for (const key of REQUIRED_KEYS.get(type) ?? []) {
    // A certificate may be empty and set later, but an SSH key may not.
    if (data[key] === undefined || (data[key] === "" && key === SSH_KEY))
      errors.required(`data[${key}]`);
  }
  const json = JSON_KEYS.get(type);
  const text = json === undefined ? undefined : data[json];
  if (text !== undefined && !isJson(decodeBase64(text)))
    errors.invalid(`data[${json}]`, "<secret contents redacted>", "expected JSON");
  if (type === "kubernetes.io/basic-auth" && !("username" in data) && !("password" in data)) {
    errors.required("data[username]");
    errors.required("data[password]");
  }
  if (type === "kubernetes.io/service-account-token" && !metadata.annotations?.[ACCOUNT])
    errors.required(`metadata.annotations[${ACCOUNT}]`);
}

export function validateSecretUpdate(now: Secret, before: Secret, errors: FieldErrors): void {
  if (now.type !== before.type) errors.invalid("type", now.type ?? "", "field is immutable");
  if (!before.immutable) return;
  if (!now.immutable) reportImmutable("immutable", errors);
  if (!equalTrees(now.data ?? {}, before.data ?? {})) reportImmutable("data", errors);
}

function reportImmutable(field: string, errors: FieldErrors): void {
  errors.forbidden(field, "field is immutable when `immutable` is set");
}

function isJson(bytes: Uint8Array): boolean {
  try {
    JSON.parse(limitJsonDepth(decodeUtf8(bytes)));
    return true;
  } catch {
    return false; // A parse error means that the text is not JSON.
  }
}
