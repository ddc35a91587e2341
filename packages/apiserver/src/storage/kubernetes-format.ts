/**
 * Encodes objects in kube-apiserver's storage format, so that kube-apiserver can take over the
 * data. The format is protobuf if the kind supports it and the setting requests it, and JSON
 * otherwise. Both formats contain the object's type.
 */
import type { KubeObject } from "@sagong/api";
import {
  decodeProtobuf,
  encodeMessage,
  envelopeHeader,
  escapeHtmlCharacters,
  messageTypeOf,
  readJson,
  writeJson,
} from "@sagong/api/codec";
import type { Schema } from "@sagong/api/schema";
import { normalizeZeroValues } from "@sagong/api/types";
import { toStorageVersion, decodingVersionOf } from "./convert-stored-version.ts";
import { storedKindOf } from "./encryption/stored-kinds.ts";
import { withRemovedTypes } from "./removed-types.ts";

const OPEN_BRACE = 0x7b;
const PROTOBUF = Buffer.from("k8s\0");

export const KUBERNETES_FORMS = [
  "application/json",
  "application/vnd.kubernetes.protobuf",
] as const;
export type KubernetesFormat = (typeof KUBERNETES_FORMS)[number];

export function toKubernetesBytes(
  key: string,
  object: KubeObject,
  { form, schema }: { readonly form: KubernetesFormat; readonly schema: Schema },
): Uint8Array {
  const type = storedKindOf(key)?.type;
  const typeName = type && form !== "application/json" ? messageTypeOf(schema, type) : undefined;
  if (!type || typeName === undefined)
    return Buffer.from(`${escapeHtmlCharacters(writeJson({ ...type, ...object }))}\n`);
  const message = encodeMessage(schema, typeName, object);
  return Buffer.concat([envelopeHeader(type, message.length), message]);
}

/** Decodes the bytes. Returns undefined if they are neither JSON nor protobuf. */
export function fromKubernetesBytes(
  bytes: Buffer,
  schema: Schema | undefined,
): KubeObject | undefined {
  if (bytes[0] === OPEN_BRACE)
    return toStorageVersion(readJson(bytes.toString("utf8")) as KubeObject); // An object in JSON.
  const isProtobuf = schema && bytes.subarray(0, PROTOBUF.length).equals(PROTOBUF);
  return isProtobuf ? toStorageVersion(fromProtobuf(schema, bytes)) : undefined;
}

/**
 * Decodes protobuf, and removes its explicit zero values. kube-apiserver's responses omit them too.
 */
function fromProtobuf(served: Schema, bytes: Uint8Array): KubeObject {
  const schema = withRemovedTypes(served);
  const { typeName, value } = decodeProtobuf(schema, bytes, decodingVersionOf);
  return normalizeZeroValues(schema, typeName, value) as unknown as KubeObject; // The type of the message guarantees this.
}
