/** Incremental parser for a chunked body (RFC 9112 §7.1). */
import { RESPONSE_ROLES } from "./field-roles.ts";
import { scanFields } from "./field-lines.ts";
import { MessageError } from "./message-error.ts";

const TOKEN = /[\w!#$%&'*+.^`|~-]+/.source;
const QUOTED = /"(?:[\t !#-[\]-~\x80-\xff]|\\[\t -~\x80-\xff])*"/.source;
/**
 * Syntax of a chunk extension. Extensions are checked, because another proxy may continue an open
 * quote on the next line.
 */
const EXTENSION = `[\\t ]*;[\\t ]*${TOKEN}(?:[\\t ]*=[\\t ]*(?:${TOKEN}|${QUOTED}))?`;
const SIZE = new RegExp(`^([\\da-f]{1,12})(?:${EXTENSION})*$`, "i");
/** Maximum length of a chunk's size line, and of all trailer fields together. */
const LINE_BYTES = 16 * 1024;
const CRLF = "\r\n";
const LF = 10;

export class ChunkedDecoder {
  /** Remaining bytes of the current chunk, including its line end. */
  #left = 0;
  /** Start of an incomplete line. */
  #line = "";
  #trailers: string | undefined;
  #end: string | undefined;

  /** Lines of the trailer fields. Undefined until the body is complete. */
  get trailers(): string | undefined {
    return this.#end;
  }

  /**
   * Passes each part of the body to `take`. Returns the number of bytes that belong to the body.
   * Throws `MessageError` if the body is invalid.
   */
  read<Bytes extends Uint8Array>(bytes: Bytes, take: (from: number, to: number) => void): number {
    let at = 0;
    while (at < bytes.length && this.#end === undefined) {
      at = this.#left > 0 ? this.#readChunk(bytes, at, take) : this.#readLine(bytes, at);
    }
    return at;
  }

  #readChunk(bytes: Uint8Array, at: number, take: (from: number, to: number) => void): number {
    const length = Math.min(this.#left, bytes.length - at);
    const data = Math.min(length, this.#left - CRLF.length);
    if (data > 0) take(at, at + data);
    for (let i = Math.max(data, 0); i < length; i++) {
      if (bytes[at + i] !== CRLF.charCodeAt(CRLF.length - (this.#left - i)))
        throw new MessageError("the message has a chunk that is longer than its size");
    }
    this.#left -= length;
    return at + length;
  }

  #readLine(bytes: Uint8Array, at: number): number {
    const end = bytes.indexOf(LF, at);
    const next = end === -1 ? bytes.length : end + 1;
    if (this.#line.length + (this.#trailers?.length ?? 0) + next - at > LINE_BYTES)
      throw new MessageError("the message has a line between its chunks that is too long");
    this.#line += String.fromCharCode(...bytes.subarray(at, next));
    if (end !== -1) this.#endLine(this.#line);
    return next;
  }

  #endLine(line: string): void {
    this.#line = "";
    if (!line.endsWith(CRLF))
      throw new MessageError("the message has a line without a correct line end");
    if (this.#trailers !== undefined) {
      if (line === CRLF) this.#end = scanFields(this.#trailers, 0, RESPONSE_ROLES).lines;
      else this.#trailers += line;
      return;
    }
    const size = SIZE.exec(line.slice(0, -CRLF.length))?.[1];
    if (size === undefined)
      throw new MessageError(
        "the message has a chunk without a size, or with an invalid extension",
      );
    const length = Number.parseInt(size, 16);
    if (length === 0) this.#trailers = "";
    else this.#left = length + CRLF.length;
  }
}
