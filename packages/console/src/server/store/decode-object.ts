/** Decodes objects of an API server: Sagong's or Kubernetes' own, as msgpack, protobuf or JSON. */
import type { KubeObject } from "@sagong/api";
import { isTree } from "@sagong/api/codec";
import { loadSchema } from "@sagong/api/load-schema";
import { ObjectCodec, STORE_ROOT, storedKindOf } from "@sagong/apiserver/storage";
import { decodeUtf8, encodeUtf8, startsWithBytes } from "@sagong/base";

/** First bytes of Sagong's own format, of Kubernetes' protobuf, and of encrypted objects. */
const MARKS: readonly Uint8Array[] = ["\0sg\u0001", "k8s\0", "k8s:enc:"].map(encodeUtf8);

/**
 * Returns undefined if the value is no object. Throws `ApiError` if it cannot be read, for example
 * because it is encrypted.
 */
export function decodeObject(key: string, value: Uint8Array): KubeObject | undefined {
  if (!MARKS.some((mark) => startsWithBytes(value, mark)) && !isObjectJson(value)) return undefined;
  const path = key.startsWith(`${STORE_ROOT}/`) ? key.slice(STORE_ROOT.length) : key;
  const object = new ObjectCodec({ schema: loadSchema() }).decode(path, value);
  return { ...storedKindOf(path)?.type, ...object };
}

function isObjectJson(value: Uint8Array): boolean {
  if (value[0] !== "{".charCodeAt(0)) return false;
  try {
    const parsed: unknown = JSON.parse(decodeUtf8(value));
    return isTree(parsed) && typeof parsed["apiVersion"] === "string" && isTree(parsed["metadata"]);
  } catch {
    return false; // Text that only begins like JSON.
  }
}
