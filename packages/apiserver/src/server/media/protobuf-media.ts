/**
 * Kubernetes' protobuf format: each response is a runtime.Unknown, and watch events are frames with
 * a length prefix.
 */
import { ApiError } from "@sagong/api";
import { encodeMessage, envelopeHeader, fieldHeader, messageTypeOf } from "@sagong/api/codec";
import type { Schema } from "@sagong/api/schema";
import { encodeUtf8 } from "@sagong/base";
import { type Parts, type StreamMedia, TURN } from "./media.ts";

export const PROTOBUF = "application/vnd.kubernetes.protobuf";
const LIST_META = "io.k8s.apimachinery.pkg.apis.meta.v1.ListMeta";
/** Field numbers that all lists share. */
const [METADATA, ITEMS] = [1, 2];

/**
 * Bytes to encode before other requests may run. A list begins with its length, so all items are
 * encoded before any is sent.
 */
const TURN_BYTES = 256 * 1024;

export function protobufMedia(schema: Schema): StreamMedia {
  return {
    contentType: PROTOBUF,
    streamContentType: `${PROTOBUF};stream=watch`,
    bodyName: "protobuf",
    body: (type, value) => {
      const typeName = messageTypeOf(schema, type);
      if (typeName !== undefined) return encodeMessage(schema, typeName, value);
      throw new ApiError("NotAcceptable", `${type.kind} has no form in protobuf`);
    },
    object: (type, body) => [envelopeHeader(type, body.length), body],
    event: (type, object) => eventParts(type, [...object]),
    *list({ type, head, items }) {
      const metadata = encodeMessage(schema, LIST_META, head["metadata"] ?? {});
      const metadataHead = fieldHeader(METADATA, metadata.length);
      let length = metadataHead.length + metadata.length;
      let turnAt = TURN_BYTES;
      for (const item of items()) {
        length += fieldHeader(ITEMS, item.length).length + item.length;
        if (length < turnAt) continue;
        turnAt = length + TURN_BYTES;
        yield TURN;
      }
      yield envelopeHeader(type, length);
      yield metadataHead;
      yield metadata;
      for (const item of items()) {
        yield fieldHeader(ITEMS, item.length);
        yield item;
      }
    },
  };
}

/**
 * Encodes a meta/v1 WatchEvent with a four-byte length prefix. The event's object is a
 * RawExtension.
 */
function eventParts(type: string, object: Parts): Parts {
  const text = encodeUtf8(type);
  const length = object.reduce((sum, part) => sum + part.length, 0);
  const raw = fieldHeader(1, length);
  const parts = [
    fieldHeader(1, text.length),
    text,
    fieldHeader(2, raw.length + length),
    raw,
    ...object,
  ];
  const frame = new Uint8Array(4);
  new DataView(frame.buffer).setUint32(
    0,
    parts.reduce((sum, part) => sum + part.length, 0),
  );
  return [frame, ...parts];
}
