/**
 * Encodes messages as stream content. Each message gets a prefix with a flag and the message
 * length.
 */
import { EncodedMessage, encodeMessage } from "../../message/encoded-message.ts";
import type { MessageType } from "../../message/message-type.ts";
import { Writer } from "../../message/writer.ts";
import { PREFIX_BYTES } from "./message-reader.ts";

/** Largest message that is copied: above it, sending separate parts is cheaper. */
const COPIED_BYTES_MAX = 4_096;

/** Smallest message that is compressed. Smaller ones would hardly shrink. */
const COMPRESSED_BYTES_MIN = 1_024;

/** Compresses an encoded message. */
export type Deflate = (message: Uint8Array) => Uint8Array;

/** The parts to send for one message. */
export function encodeMessageParts<T>(
  type: MessageType<T>,
  message: T | EncodedMessage,
  deflate?: Deflate,
): readonly Uint8Array[] {
  if (deflate !== undefined) return [deflatedContentOf(encodeMessage(type, message), deflate)];
  if (!(message instanceof EncodedMessage)) return [encodePrefixed(type, message)];
  const { parts, byteLength, framed } = message;
  if (framed !== undefined) return [framed];
  if (byteLength > COPIED_BYTES_MAX) return [prefixOf(byteLength, 0), ...parts];
  const writer = new Writer(PREFIX_BYTES + byteLength);
  writer.skip(PREFIX_BYTES);
  for (const part of parts) writer.raw(part);
  const bytes = writer.finish();
  writeLength(bytes, 0, byteLength);
  // The cache gets a copy, because a view would keep the writer's whole slab in memory.
  if (message.wasFramed) message.framed = bytes.slice();
  message.wasFramed = true;
  return [bytes];
}

/**
 * The parts to send for several messages of one stream. Small messages are combined in one part, so
 * that they share frames. Large parts are not copied.
 */
export function encodeBatchParts<T>(
  type: MessageType<T>,
  messages: readonly (T | EncodedMessage)[],
  deflate?: Deflate,
): readonly Uint8Array[] {
  if (deflate !== undefined) {
    return messages.map((message) => deflatedContentOf(encodeMessage(type, message), deflate));
  }
  const [first] = messages;
  if (messages.length === 1 && first !== undefined) return encodeMessageParts(type, first);
  const encoded = messages.map((message) =>
    message instanceof EncodedMessage ? message : new EncodedMessage([type.encode(message)]),
  );
  const room: Uint8Array = new Uint8Array(copiedBytes(encoded));
  const content: Uint8Array[] = [];
  let [start, end] = [0, 0];
  for (const { parts, byteLength } of encoded) {
    writeLength(room, end, byteLength);
    end += PREFIX_BYTES;
    for (const part of parts) {
      if (part.length > COPIED_BYTES_MAX) {
        content.push(room.subarray(start, end), part);
        start = end;
      } else {
        room.set(part, end);
        end += part.length;
      }
    }
  }
  if (end > start) content.push(room.subarray(start, end));
  return content;
}

function copiedBytes(messages: readonly EncodedMessage[]): number {
  let bytes = 0;
  for (const { parts } of messages) {
    bytes += PREFIX_BYTES;
    for (const { length } of parts) if (length <= COPIED_BYTES_MAX) bytes += length;
  }
  return bytes;
}

/** An encoded message with its prefix. */
export function prefixMessage(message: Uint8Array): Uint8Array {
  const bytes = prefixOf(message.length, message.length);
  bytes.set(message, PREFIX_BYTES);
  return bytes;
}

/** Encodes a message directly after its prefix. */
function encodePrefixed<T>(type: MessageType<T>, message: T): Uint8Array {
  const writer = new Writer();
  try {
    writer.skip(PREFIX_BYTES);
    type.write(message, writer);
  } catch (error) {
    writer.abandon();
    throw error;
  }
  const bytes = writer.finish();
  writeLength(bytes, 0, bytes.length - PREFIX_BYTES);
  return bytes;
}

function deflatedContentOf(message: Uint8Array, deflate: Deflate): Uint8Array {
  if (message.length < COMPRESSED_BYTES_MIN) return prefixMessage(message);
  const bytes = prefixMessage(deflate(message));
  bytes[0] = 1; // Marks the message as compressed.
  return bytes;
}

/** The prefix of a message of `length` bytes, followed by `room` free bytes. */
function prefixOf(length: number, room: number): Uint8Array {
  const bytes: Uint8Array = new Uint8Array(PREFIX_BYTES + room);
  writeLength(bytes, 0, length);
  return bytes;
}

/** Writes the length. The flag before it stays 0: not compressed. */
function writeLength(bytes: Uint8Array, offset: number, length: number): void {
  bytes[offset + 1] = length >>> 24;
  bytes[offset + 2] = length >>> 16;
  bytes[offset + 3] = length >>> 8;
  bytes[offset + 4] = length;
}
