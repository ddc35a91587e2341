/**
 * Splits a TCP stream into DNS messages. Each message is prefixed with a two-byte length (RFC 1035
 * §4.2.2).
 */
const LENGTH_BYTES = 2;

export class MessageFrameDecoder {
  #rest: Buffer = Buffer.alloc(0);

  /**
   * Adds a chunk and returns the messages that are now complete. The buffered rest is less than one
   * message, so at most 64 KiB.
   */
  take(chunk: Buffer): readonly Buffer[] {
    let bytes = Buffer.concat([this.#rest, chunk]);
    const messages: Buffer[] = [];
    while (bytes.length >= LENGTH_BYTES) {
      const end = LENGTH_BYTES + bytes.readUInt16BE(0);
      if (bytes.length < end) break;
      messages.push(bytes.subarray(LENGTH_BYTES, end));
      bytes = bytes.subarray(end);
    }
    this.#rest = bytes;
    return messages;
  }
}

export function addLengthPrefix(message: Buffer): Buffer {
  const length = Buffer.alloc(LENGTH_BYTES);
  length.writeUInt16BE(message.length);
  return Buffer.concat([length, message]);
}
