/** Collects received bytes until the head of an HTTP/1.1 message is complete. */
import { MessageError } from "./message/message-error.ts";

const HEAD_END = Buffer.from("\r\n\r\n");
const NO_BYTES = Buffer.alloc(0);
const CR = 13;
const LF = 10;

export class HeadReader {
  readonly #bytesMax: number;
  #rest: Buffer = NO_BYTES;
  /** The first bytes of an incomplete head. */
  #begun: Buffer = NO_BYTES;

  constructor(bytesMax: number) {
    this.#bytesMax = bytesMax;
  }

  /** Whether a head has begun and is not complete. */
  get hasBegun(): boolean {
    return this.#begun.length > 0;
  }

  /**
   * Returns the head without its final empty line. Undefined if more bytes are needed. Throws `MessageError` if the head is too long.
   */
  read(bytes: Buffer): string | undefined {
    const before = this.#begun.length;
    const all = before === 0 ? bytes : Buffer.concat([this.#begun, bytes]);
    const end = all.indexOf(HEAD_END, Math.max(0, before - HEAD_END.length));
    // The last bytes of an incomplete head may already belong to its final empty line.
    if ((end === -1 ? all.length - (HEAD_END.length - 1) : end) > this.#bytesMax)
      throw new MessageError("the header fields are too long", 431);
    if (end === -1) {
      // Without this check, a client that sends bare line feeds would wait for a response until it
      // times out.
      if (hasBareLineFeed(all, before)) throw new MessageError("a line does not end with CR LF");
      this.#begun = all;
      return undefined;
    }
    this.#begun = NO_BYTES;
    const next = end + HEAD_END.length;
    this.#rest = next === all.length ? NO_BYTES : all.subarray(next);
    return all.toString("latin1", 0, end + 2);
  }

  /**
   * The bytes that were received after a complete head. They are only returned once, so that an idle
   * connection does not keep the last body in memory.
   */
  takeRest(): Buffer {
    const rest = this.#rest;
    this.#rest = NO_BYTES;
    return rest;
  }
}

function hasBareLineFeed(bytes: Buffer, from: number): boolean {
  for (let at = bytes.indexOf(LF, from); at !== -1; at = bytes.indexOf(LF, at + 1)) {
    if (bytes[at - 1] !== CR) return true;
  }
  return false;
}
