/** Reads standard input for `sagong kv`: completely, by line or by character, until aborted. */
import { concatBytes, encodeUtf8, untilAborted } from "@sagong/base";
import { KV_EXIT, KvError } from "./kv-error.ts";
import { exactText, toByteString } from "./text/byte-string.ts";

/** Maximum size of a value or line. Larger than the request limit of any store. */
const INPUT_BYTES_MAX = 64 * 1024 ** 2;
const NEWLINE = 0x0a;

export class StandardInput {
  readonly #stdin: AsyncIterable<Uint8Array>;
  #chunks: AsyncIterator<Uint8Array> | undefined;
  readonly #signal: AbortSignal;
  #rest: Uint8Array = new Uint8Array(0);

  constructor(stdin: AsyncIterable<Uint8Array>, signal: AbortSignal) {
    this.#stdin = stdin;
    this.#signal = signal;
  }

  async readAll(): Promise<Uint8Array> {
    const chunks: Uint8Array[] = [this.#rest];
    let size = this.#rest.length;
    for (;;) {
      const chunk = await this.#next();
      if (!chunk) return concatBytes(chunks);
      size += chunk.length;
      checkSize(size);
      chunks.push(chunk);
    }
  }

  /**
   * The next line as a byte string without its newline. Undefined at the end of the input, even if
   * an incomplete line remains.
   */
  async readLine(): Promise<string | undefined> {
    const parts: Uint8Array[] = [];
    let size = 0;
    for (let chunk: Uint8Array | undefined = this.#rest; chunk; chunk = await this.#next()) {
      const end = chunk.indexOf(NEWLINE);
      if (end >= 0) {
        parts.push(chunk.subarray(0, end));
        this.#rest = chunk.subarray(end + 1);
        return toByteString(concatBytes(parts));
      }
      parts.push(chunk);
      size += chunk.length;
      checkSize(size);
    }
    return undefined;
  }

  /** The next character; undefined at the end of the input. Throws `KvError` unless it is UTF-8. */
  async readCharacter(): Promise<string | undefined> {
    for (;;) {
      // A chunk may end within a character. The decoder omits it, and the next chunk completes it.
      const decoder = new TextDecoder("utf-8", { ignoreBOM: true });
      const [character] = decoder.decode(this.#rest, { stream: true });
      if (character !== undefined) {
        const bytes = this.#rest.subarray(0, encodeUtf8(character).length);
        this.#rest = this.#rest.subarray(bytes.length);
        return exactText(bytes, "the typed text");
      }
      const chunk = await this.#next();
      if (!chunk) return undefined;
      this.#rest = concatBytes([this.#rest, chunk]);
      checkSize(this.#rest.length);
    }
  }

  /** The next chunk; undefined at the end. Throws `KvError` when aborted. */
  async #next(): Promise<Uint8Array | undefined> {
    this.#chunks ??= this.#stdin[Symbol.asyncIterator]();
    try {
      const result = await untilAborted(this.#chunks.next(), this.#signal);
      return result.done ? undefined : result.value;
    } catch (error) {
      throw this.#signal.aborted ? new KvError(KV_EXIT.interrupted, "interrupted") : error;
    }
  }
}

function checkSize(size: number): void {
  if (size <= INPUT_BYTES_MAX) return;
  const message = `standard input is too large, expected at most ${INPUT_BYTES_MAX} bytes`;
  throw new KvError(KV_EXIT.invalidInput, message);
}
