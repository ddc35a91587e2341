// @ts-check
/**
 * Finds gRPC's length-prefixed messages in the DATA frames of one stream. A message within one
 * frame is passed on without a copy. A message that spans frames is copied into a buffer that the
 * stream reuses.
 */

/** gRPC puts a flag and a length in front of each message. */
export const MESSAGE_HEAD_BYTES = 5;
/** Larger than any response that a benchmark requests (100,000 keys are 40 MB). */
const MESSAGE_BYTES_MAX = 1 << 30;
/** Maximum size of memory that is allocated in advance. */
const KEPT_BYTES_MAX = 1 << 20;
const NOTHING = Buffer.alloc(0);

/** @typedef {{ onMessage(bytes: Buffer, start: number, end: number): void }} MessageHandler the bytes are valid until it returns */

export class MessageSplitter {
  #head = Buffer.alloc(MESSAGE_HEAD_BYTES);
  #headLength = 0;
  /** An incomplete message. Its first `#filled` bytes have arrived. */
  #message = NOTHING;
  #filled = 0;

  /** True if the stream may end here. */
  get isBetweenMessages() {
    return this.#headLength === 0;
  }

  /**
   * @param {Buffer} bytes
   * @param {number} start
   * @param {number} end
   * @param {MessageHandler} handler
   */
  split(bytes, start, end, handler) {
    let at = start;
    while (at < end) {
      if (this.#headLength === 0 && end - at >= MESSAGE_HEAD_BYTES) {
        const length = lengthOf(bytes, at);
        if (end - at - MESSAGE_HEAD_BYTES >= length) {
          at += MESSAGE_HEAD_BYTES;
          handler.onMessage(bytes, at, at + length);
          at += length;
          continue;
        }
      }
      at = this.#bufferPartial(bytes, at, end, handler);
    }
  }

  /**
   * @param {Buffer} bytes
   * @param {number} start
   * @param {number} end
   * @param {MessageHandler} handler
   */
  #bufferPartial(bytes, start, end, handler) {
    let at = start;
    while (this.#headLength < MESSAGE_HEAD_BYTES) {
      if (at === end) return at;
      this.#head[this.#headLength++] = /** @type {number} */ (bytes[at++]);
    }
    const length = lengthOf(this.#head, 0);
    if (this.#message.length < length) this.#message = this.#growBuffer(length);
    const taken = Math.min(end - at, length - this.#filled);
    bytes.copy(this.#message, this.#filled, at, at + taken);
    this.#filled += taken;
    if (this.#filled === length) {
      this.#headLength = 0;
      this.#filled = 0;
      handler.onMessage(this.#message, 0, length);
    }
    return at + taken;
  }

  /**
   * Allocates a larger buffer. Called only between messages, so nothing is copied.
   * @param {number} length
   */
  #growBuffer(length) {
    // Leaves room for slightly larger messages. Messages of many megabytes are rare and get their
    // exact size.
    return Buffer.allocUnsafe(
      length > KEPT_BYTES_MAX ? length : Math.min(KEPT_BYTES_MAX, 2 * length),
    );
  }
}

/** @param {Buffer} bytes @param {number} at */
function lengthOf(bytes, at) {
  const length = bytes.readUInt32BE(at + 1);
  // No load requests compression, so the server must not use it.
  if (bytes[at] !== 0 || length > MESSAGE_BYTES_MAX) {
    throw new Error(`Cannot read a gRPC message: flag ${bytes[at]}, ${length} bytes`);
  }
  return length;
}

/** @param {Uint8Array} message @returns {Buffer} the message with its prefix */
export function withPrefix(message) {
  const framed = Buffer.alloc(MESSAGE_HEAD_BYTES + message.length);
  framed.writeUInt32BE(message.length, 1);
  framed.set(message, MESSAGE_HEAD_BYTES);
  return framed;
}
