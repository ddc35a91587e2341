/**
 * Extracts gRPC's length-prefixed messages from DATA frames, independent of how the frames split
 * them. An incomplete message is copied, so that it does not keep the socket's whole chunk in
 * memory.
 */
import { EMPTY_BYTES, uninitializedBytes } from "@sagong/base";
import { RpcError, StatusCode } from "../../status.ts";

/** Length of the prefix: a flag (1: compressed), and the message's length in four big-endian bytes. */
export const PREFIX_BYTES = 5;
/** Maximum memory for an incomplete message, as a multiple of its received bytes. */
const ROOM_FACTOR = 8;

export interface MessageReaderOptions {
  /** Maximum length of a message. A longer one ends the call as soon as its prefix has arrived. */
  readonly messageBytesMax: number;
  /**
   * Decompresses a message, with the same size limit. Throws `RpcError`. If not set, compressed
   * messages are refused.
   */
  readonly inflate?: ((message: Uint8Array, messageBytesMax: number) => Uint8Array) | undefined;
}

export class MessageReader {
  /** May be changed between two calls of `push`. */
  messageBytesMax: number;
  readonly #inflate: MessageReaderOptions["inflate"];
  /**
   * A copy of the received part of an incomplete message, including its prefix. It is a single
   * growing array. With one array per part, a 1 MB message in one-byte parts would take 200 times
   * as much memory.
   */
  #held: Uint8Array = EMPTY_BYTES;
  #heldBytes = 0;
  /** The length of this message with its prefix, as far as it is known. */
  #wanted = PREFIX_BYTES;

  constructor({ messageBytesMax, inflate }: MessageReaderOptions) {
    this.messageBytesMax = messageBytesMax;
    this.#inflate = inflate;
  }

  /** Whether a message has begun and is not complete. */
  get isWithin(): boolean {
    return this.#heldBytes > 0;
  }

  /** The whole size of an incomplete message. 0 if there is none, or its prefix is incomplete. */
  get announcedBytes(): number {
    return this.#wanted - PREFIX_BYTES;
  }

  /** Number of bytes of an incomplete message. */
  get heldBytes(): number {
    return this.#heldBytes;
  }

  /**
   * Returns the messages that `data` completes. A message that lies entirely within `data` is
   * returned as a view. Throws `RpcError`; the reader must not be used after that.
   */
  push(data: Uint8Array): Uint8Array[] {
    const messages: Uint8Array[] = [];
    let rest = data;
    if (this.#heldBytes === 0) rest = this.#readStream(rest, messages);
    while (rest.length > 0) {
      const part = rest.subarray(0, this.#wanted - this.#heldBytes);
      this.#bufferPart(part);
      rest = rest.subarray(part.length);
      if (this.#heldBytes < this.#wanted) break;
      if (this.#wanted === PREFIX_BYTES) {
        this.#wanted += this.#lengthAt(this.#held, 0);
        if (this.#wanted > PREFIX_BYTES) continue;
      }
      const message = this.#held.subarray(PREFIX_BYTES, this.#wanted);
      messages.push(this.#inflateIfCompressed(message, this.#held[0]));
      this.#held = EMPTY_BYTES;
      this.#heldBytes = 0;
      this.#wanted = PREFIX_BYTES;
      rest = this.#readStream(rest, messages);
    }
    return messages;
  }

  #bufferPart(part: Uint8Array): void {
    const bytes = this.#heldBytes + part.length;
    if (bytes > this.#held.length) {
      // Do not reserve the whole announced length: memory grows only with the received data. A
      // message of 100 KB that arrives in frames of 16 KB is still moved only once.
      const room = Math.min(this.#wanted, ROOM_FACTOR * bytes);
      const grown = uninitializedBytes(room);
      grown.set(this.#held.subarray(0, this.#heldBytes));
      this.#held = grown;
    }
    this.#held.set(part, this.#heldBytes);
    this.#heldBytes = bytes;
  }

  /** Reads the messages that `data` contains completely. Returns the rest. */
  #readStream(data: Uint8Array, messages: Uint8Array[]): Uint8Array {
    let offset = 0;
    while (data.length - offset >= PREFIX_BYTES) {
      const end = offset + PREFIX_BYTES + this.#lengthAt(data, offset);
      if (end > data.length) break;
      messages.push(
        this.#inflateIfCompressed(data.subarray(offset + PREFIX_BYTES, end), data[offset]),
      );
      offset = end;
    }
    return offset === 0 ? data : data.subarray(offset);
  }

  #inflateIfCompressed(message: Uint8Array, flag: number | undefined): Uint8Array {
    // The prefix of a compressed message was refused if `inflate` is not set.
    if (flag === 0 || this.#inflate === undefined) return message;
    return this.#inflate(message, this.messageBytesMax);
  }

  #lengthAt(bytes: Uint8Array, offset: number): number {
    if (bytes[offset] !== 0 && (bytes[offset] !== 1 || this.#inflate === undefined)) {
      throw new RpcError(
        StatusCode.internal, // PROTOCOL-HTTP2 requires this code if no encoding was named.
        "Cannot read a message: it is compressed, expected the encoding identity",
      );
    }
    const length = lengthAt(bytes, offset);
    if (length <= this.messageBytesMax) return length;
    throw new RpcError(
      StatusCode.resourceExhausted,
      `Received message larger than max (${length} vs ${this.messageBytesMax})`,
    );
  }
}

/**
 * Returns the message as a view if `data` holds exactly one message, as most requests do. Returns
 * undefined if a `MessageReader` is needed.
 */
export function onlyMessageOf(data: Uint8Array, messageBytesMax: number): Uint8Array | undefined {
  if (data.length < PREFIX_BYTES || data[0] !== 0) return undefined;
  const length = lengthAt(data, 0);
  if (length !== data.length - PREFIX_BYTES || length > messageBytesMax) return undefined;
  return data.subarray(PREFIX_BYTES);
}

/** The length of the message whose complete prefix begins at `offset`. */
function lengthAt(bytes: Uint8Array, offset: number): number {
  const high = (bytes[offset + 1] as number) * 0x1000000; // The caller ensures that it is in range.
  const low =
    ((bytes[offset + 2] as number) << 16) | // In range, too.
    ((bytes[offset + 3] as number) << 8) | // In range, too.
    (bytes[offset + 4] as number); // This index is in range, too.
  return high + low;
}
