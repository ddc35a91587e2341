/** Encodes objects and patches for the object service as UTF-8 JSON (see object.proto for the reasons). */
import { badRequest, type KubeObject } from "@sagong/api";
import { readJson, writeJson } from "@sagong/api/codec";
import { decodeUtf8, errorText } from "@sagong/base";

/** Uses the buffer pool of Node.js, because a separate ArrayBuffer costs as much as a small object. */
export function toJsonBytes(value: unknown): Uint8Array {
  return Buffer.from(writeJson(value));
}

/**
 * Encodes an object for a component. Managed fields are omitted: no component reads them, and they
 * often make up half of the object. An update without managed fields keeps the stored ones.
 */
export function toObjectBytes(object: KubeObject): Uint8Array {
  const { managedFields: _managedFields, ...metadata } = object.metadata;
  return toJsonBytes({ ...object, metadata });
}

/** Encodes only the identity of an object, for a client that already has it. */
export function toNameBytes({ metadata }: KubeObject): Uint8Array {
  const { name, namespace, uid, resourceVersion } = metadata;
  return toJsonBytes({ metadata: { name, namespace, uid, resourceVersion } });
}

/** Throws `ApiError` BadRequest, which names the field, if the bytes are not valid JSON. */
export function fromJsonBytes(bytes: Uint8Array, field: string): unknown {
  try {
    return readJson(decodeUtf8(bytes));
  } catch (error) {
    throw badRequest(`Cannot read ${field}: it is not JSON: ${errorText(error)}`);
  }
}
