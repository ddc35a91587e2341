/** Reads the value of a key, in the form that people can read best. */
import { isUtf8 } from "node:buffer";
import {
  type ApiError,
  hideSecretValues,
  isApiError,
  isSecret,
  type KubeObject,
  qualifiedResource,
} from "@sagong/api";
import { loadSchema } from "@sagong/api/load-schema";
import { ObjectCodec, STORE_ROOT, storedKindOf } from "@sagong/apiserver/storage";
import { decodeUtf8, encodeUtf8, isRecord, startsWithBytes, tryParseJson } from "@sagong/base";
import { withoutManagedFields, yamlText } from "@sagong/client/objects";
import type { KeyValue } from "@sagong/kv/client";
import type { CallInput } from "../../protocol/calls.ts";
import type { ObjectLocation } from "../../protocol/objects.ts";
import type { StoredValue, ValueContent } from "../../protocol/store.ts";
import { keyText } from "../../store/key-text.ts";
import type { ClusterAccess } from "../cluster-access.ts";
import { parseKey } from "./list-keys.ts";

/** Prefixes that mark Sagong's own format, Kubernetes' protobuf and encrypted objects. */
const OBJECT_MARKS: readonly Uint8Array[] = ["\0sg\u0001", "k8s\0", "k8s:enc:"].map(encodeUtf8);

const TIMEOUT_MS = 10_000;
/** Longer values are shown in part, and cannot be edited. */
const MAX_SHOWN_BYTES = 1024 * 1024;
const PART_BYTES = 2_048;
/** Control characters that do not occur in normal text. */
const BINARY = /(?![\t\n\r])\p{Cc}/u;

/** `value` is undefined if the key does not exist. */
export async function readValue(
  { key, revealsSecrets = false }: CallInput<"storeValue">,
  cluster: ClusterAccess,
): Promise<{ readonly value?: StoredValue | undefined }> {
  const bytes = parseKey(key);
  const { kvs } = await cluster.store.request((client) =>
    client.range({ key: bytes }, { timeoutMs: TIMEOUT_MS }),
  );
  const [found] = kvs;
  return { value: found && describeValue(found, cluster, revealsSecrets) };
}

/**
 * Whether the API server owns the key. Direct changes in the store bypass the API server's rules.
 */
export function isApiServerKey(key: string): boolean {
  return key.startsWith(`${STORE_ROOT}/`);
}

export function isText(bytes: Uint8Array): boolean {
  return isUtf8(bytes) && !BINARY.test(decodeUtf8(bytes));
}

function describeValue(found: KeyValue, cluster: ClusterAccess, reveals: boolean): StoredValue {
  const { createRevision, modRevision, version, lease, value } = found;
  const key = keyText(found.key);
  return {
    key,
    createRevision,
    modRevision,
    version,
    lease: lease === 0n ? undefined : lease.toString(16),
    sizeBytes: value.length,
    content: contentOf({ key, value }, cluster, reveals),
    isGuarded: isApiServerKey(key),
  };
}

function contentOf(
  { key, value }: { readonly key: string; readonly value: Uint8Array },
  cluster: ClusterAccess,
  reveals: boolean,
): ValueContent {
  const part = keyText(value.subarray(0, PART_BYTES));
  try {
    const object = decodeObject(key, value);
    if (object) {
      const yaml = yamlText(withoutManagedFields(reveals ? object : hideSecretValues(object)));
      return { kind: "object", yaml, place: placeOf(object, cluster), isSecret: isSecret(object) };
    }
  } catch (error) {
    if (!isApiError(error)) throw error;
    return { kind: "part", text: part, reason: (error satisfies ApiError).message };
  }
  if (value.length > MAX_SHOWN_BYTES) {
    const reason = `The value has ${value.length} bytes. Up to ${MAX_SHOWN_BYTES} are shown.`;
    return { kind: "part", text: part, reason };
  }
  if (!isText(value)) return { kind: "part", text: part, reason: "The value is not text." };
  const text = decodeUtf8(value);
  return { kind: isJson(text) ? "JSON" : "text", text };
}

function placeOf(
  { apiVersion = "", kind = "", metadata }: KubeObject,
  cluster: ClusterAccess,
): ObjectLocation | undefined {
  if (!cluster.hasSession) return undefined;
  const resource = cluster.session.resources.byKind(apiVersion, kind);
  const { namespace, name = "" } = metadata;
  return resource && { type: qualifiedResource(resource), namespace, name };
}

/** Numbers and single words are valid JSON too, but formatting them has no benefit. */
function isJson(text: string): boolean {
  return /^\s*[[{]/.test(text) && tryParseJson(text) !== undefined;
}

/**
 * Decodes objects of an API server: Sagong's or Kubernetes' own, as msgpack, protobuf or JSON.
 *
 * Returns undefined if the value is no object. Throws `ApiError` if it cannot be read, for example
 * because it is encrypted.
 */
function decodeObject(key: string, value: Uint8Array): KubeObject | undefined {
  if (!OBJECT_MARKS.some((mark) => startsWithBytes(value, mark)) && !isObjectJson(key, value))
    return undefined;
  const path = key.startsWith(`${STORE_ROOT}/`) ? key.slice(STORE_ROOT.length) : key;
  const object = new ObjectCodec({ schema: loadSchema() }).decode(path, value);
  return { ...storedKindOf(path)?.type, ...object };
}

/** Other JSON stays text, so that its numbers keep their digits and users can edit it. */
function isObjectJson(key: string, value: Uint8Array): boolean {
  if (value[0] !== "{".charCodeAt(0)) return false;
  const parsed = tryParseJson(decodeUtf8(value));
  const isObject =
    isRecord(parsed) && typeof parsed["apiVersion"] === "string" && isRecord(parsed["metadata"]);
  return isObject && (isApiServerKey(key) || isSecret(parsed));
}
