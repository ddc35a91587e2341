/**
 * An encoded message, in parts that do not have to be joined. Used for messages that are sent to
 * many clients (a watch event), are stored as bytes anyway (a key-value pair, a log entry), or are
 * too large to copy. Handlers can return it, and channels can send it, instead of a message of the
 * same type.
 */
import { concatBytes } from "@sagong/base";
import type { MessageType } from "./message-type.ts";

export class EncodedMessage {
  /** The parts of the message, in order. They must not change before they are sent. */
  readonly parts: readonly Uint8Array[];
  readonly byteLength: number;
  /** Whether a transport has framed the message before. Most messages are sent only once. */
  wasFramed = false;
  /** The framed message, cached by a transport. It is the same for all streams. */
  framed: Uint8Array | undefined;
  /**
   * Lets the creator of a send-once message reuse its memory. A transport may call this when the
   * parts are no longer needed, but does not have to.
   */
  readonly onSent: (() => void) | undefined;

  constructor(parts: readonly Uint8Array[], onSent?: () => void) {
    this.parts = parts;
    this.onSent = onSent;
    let length = 0;
    for (const part of parts) length += part.length;
    this.byteLength = length;
  }

  toBytes(): Uint8Array {
    const [first] = this.parts;
    return first !== undefined && this.parts.length === 1 ? first : concatBytes(this.parts);
  }
}

/** Encodes a message, unless it is already encoded. */
export function encodeMessage<T>(type: MessageType<T>, message: T | EncodedMessage): Uint8Array {
  return message instanceof EncodedMessage ? message.toBytes() : type.encode(message);
}
