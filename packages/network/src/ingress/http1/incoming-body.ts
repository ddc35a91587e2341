/**
 * The body of a message that is received over a connection. A body that has arrived together with
 * its head is one buffer, which is much cheaper than a stream. Other bodies are streams.
 *
 * IB1 If nobody reads the stream, the connection is paused.
 */
import { Readable } from "node:stream";
import { ChunkedDecoder } from "./message/chunked-decoder.ts";
import type { BodyEnd } from "./message/response-head.ts";

/** The connection that the body comes from. */
export interface BodySource {
  /** Called when the stream has enough data for now. */
  pauseBody(): void;
  /** Called when the reader wants data. */
  resumeBody(): void;
  /** Called when the reader gives up before the end. */
  abandonBody(): void;
}

export interface StartedBody {
  readonly body: Buffer | Readable;
  /** Lines of the trailer fields. Only valid after the end of the body. */
  readonly trailers: () => string;
  /** Number of the given bytes that belong to the body. */
  readonly used: number;
  /** Takes the remaining bytes of the body. Undefined if it is complete. */
  readonly rest: IncomingBody | undefined;
}

const NO_TRAILERS = (): string => "";

/** Begins a body with the bytes that were received after the head. */
export function beginBody(bodyEnd: BodyEnd, bytes: Buffer, source: BodySource): StartedBody {
  if (typeof bodyEnd === "number" && bytes.length >= bodyEnd) {
    const body = bytes.length === bodyEnd ? bytes : bytes.subarray(0, bodyEnd);
    return { body, trailers: NO_TRAILERS, used: bodyEnd, rest: undefined };
  }
  if (bodyEnd !== "last chunk") return beginStreamedBody(new IncomingBody(bodyEnd, source), bytes);
  const decoder = new ChunkedDecoder();
  const parts: Buffer[] = [];
  const used = decoder.read(bytes, (from, to) => void parts.push(bytes.subarray(from, to)));
  if (decoder.trailers === "") {
    const [only] = parts;
    const body = only && parts.length === 1 ? only : Buffer.concat(parts);
    return { body, trailers: NO_TRAILERS, used, rest: undefined };
  }
  const rest = new IncomingBody(bodyEnd, source, decoder);
  for (const part of parts) rest.push(part);
  if (decoder.trailers !== undefined) rest.finish();
  return {
    body: rest.stream,
    trailers: rest.trailers,
    used,
    rest: rest.isComplete ? undefined : rest,
  };
}

function beginStreamedBody(rest: IncomingBody, bytes: Buffer): StartedBody {
  if (bytes.length > 0) rest.read(bytes);
  return { body: rest.stream, trailers: NO_TRAILERS, used: bytes.length, rest };
}

export class IncomingBody {
  readonly stream: Readable;
  readonly #bodyEnd: BodyEnd;
  readonly #source: BodySource;
  readonly #decoder: ChunkedDecoder | undefined;
  /** Remaining bytes of a body with a known length. */
  #left: number;
  #isComplete = false;

  constructor(bodyEnd: BodyEnd, source: BodySource, decoder?: ChunkedDecoder) {
    this.#bodyEnd = bodyEnd;
    this.#source = source;
    this.#decoder = decoder;
    this.#left = typeof bodyEnd === "number" ? bodyEnd : Infinity;
    this.stream = new Readable({
      read: () => {
        if (!this.#isComplete) source.resumeBody();
      },
      destroy: (error, done) => {
        if (!this.#isComplete) {
          this.#isComplete = true;
          source.abandonBody();
        }
        done(error);
      },
    });
    this.stream.on("error", () => {}); // The reader may already be gone.
  }

  get isComplete(): boolean {
    return this.#isComplete;
  }

  readonly trailers = (): string => this.#decoder?.trailers ?? "";

  /**
   * Takes received bytes. Returns the number of those that belong to the body. Throws
   * `MessageError` if the body is invalid.
   */
  read(bytes: Buffer): number {
    const decoder = this.#decoder;
    if (decoder) {
      const used = decoder.read(bytes, (from, to) => this.push(bytes.subarray(from, to)));
      if (decoder.trailers !== undefined) this.finish();
      return used;
    }
    const used = Math.min(this.#left, bytes.length);
    this.push(used === bytes.length ? bytes : bytes.subarray(0, used));
    this.#left -= used;
    if (this.#left === 0) this.finish();
    return used;
  }

  push(part: Buffer): void {
    if (!this.stream.push(part)) this.#source.pauseBody();
  }

  finish(): void {
    if (this.#isComplete) return;
    this.#isComplete = true;
    this.stream.push(null);
  }

  /** Called when the other side has ended the connection. Returns whether the body is complete. */
  onConnectionEnd(): boolean {
    if (this.#bodyEnd === "end of connection") this.finish();
    return this.#isComplete;
  }

  fail(error: Error): void {
    if (this.#isComplete) return;
    this.#isComplete = true;
    this.stream.destroy(error);
  }
}
