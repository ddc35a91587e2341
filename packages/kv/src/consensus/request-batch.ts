/**
 * Encodes a `RequestBatch` (proto/sagong/store.proto) from requests that are already encoded. So
 * the bytes from a client go into the log unchanged.
 */
import type { ServerCall } from "@sagong/rpc";
import { Writer } from "@sagong/rpc/message";
import { REQUEST_TYPES, type RequestKind } from "../apply/request-types.ts";
import type { EncodeBuffer } from "./encode-buffer.ts";

/** A request on its way into the log. */
export interface EncodedRequest {
  readonly kind: RequestKind;
  /** The encoded message of that kind. */
  readonly body: Uint8Array;
  /** An encoded `Requester` if authentication is enabled. */
  readonly requester: Uint8Array | undefined;
  /** The client's call. Undefined for the member's own requests. */
  readonly call?: Partial<Pick<ServerCall, "signal" | "isOver">> | undefined;
}

interface BatchOrigin {
  readonly memberId: bigint;
  readonly firstSequence: number;
}

const REQUESTER_TAG = (1 << 3) | 2;
/** The fields of RequestBatch, as tags. */
const MEMBER_ID_TAG = 1 << 3;
const FIRST_SEQUENCE_TAG = 2 << 3;
const REQUESTS_TAG = (3 << 3) | 2;

/**
 * Maximum encoded sizes: of the member id and sequence fields, and of the fields that wrap a
 * request.
 */
const HEAD_BYTES_MAX = 22;
const FRAME_BYTES_MAX = 12;

/** Returns a part of `buffer` if the batch fits into it. */
export function encodeBatch(
  { memberId, firstSequence }: BatchOrigin,
  requests: readonly EncodedRequest[],
  buffer?: EncodeBuffer,
): Uint8Array {
  let bytesMax = HEAD_BYTES_MAX;
  for (const { body, requester } of requests) {
    bytesMax += body.length + FRAME_BYTES_MAX;
    if (requester) bytesMax += requester.length + FRAME_BYTES_MAX;
  }
  const writer = new Writer(bytesMax, buffer?.reserve(bytesMax));
  writer.uint32(MEMBER_ID_TAG);
  writer.uint64Big(memberId);
  writer.uint32(FIRST_SEQUENCE_TAG);
  writer.uint64(firstSequence);
  for (const { kind, body, requester } of requests) {
    writer.uint32(REQUESTS_TAG);
    writer.uint32(fieldBytes(body) + (requester ? fieldBytes(requester) : 0));
    if (requester) {
      writer.uint32(REQUESTER_TAG);
      writer.bytes(requester);
    }
    writer.uint32((REQUEST_TYPES[kind].field << 3) | 2); // A length-delimited field.
    writer.bytes(body);
  }
  return writer.finish();
}

/** Size of a length-delimited field with a tag of one byte. */
function fieldBytes({ length }: Uint8Array): number {
  return 1 + varintBytes(length) + length;
}

/** Size of an unsigned 32-bit varint. */
function varintBytes(value: number): number {
  if (value < 0x80) return 1;
  if (value < 0x4000) return 2;
  if (value < 0x200000) return 3;
  return value < 0x10000000 ? 4 : 5;
}
