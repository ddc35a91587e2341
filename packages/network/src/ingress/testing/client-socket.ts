/** A fake client socket. Tests use it to control how the client's bytes are split into chunks. */
import type { Socket } from "node:net";
import { Duplex } from "node:stream";

export class ClientSocket extends Duplex {
  readonly remoteAddress = "192.0.2.7";
  bytesWritten = 0;
  /** All bytes that the client has received, as Latin-1. */
  received = "";
  /** Whether the client reads. Otherwise written bytes wait. */
  #isReading = true;
  #wake: (() => void) | undefined;

  constructor() {
    super({ allowHalfOpen: true });
  }

  /** The part of a socket that servers use. */
  get socket(): Socket {
    return this as unknown as Socket;
  }

  /** Sends one piece. It arrives as one event. */
  send(piece: Buffer | string): void {
    this.push(typeof piece === "string" ? Buffer.from(piece, "latin1") : piece);
  }

  /** Closes the client's side. */
  halfClose(): void {
    this.push(null);
  }

  stopReading(): void {
    this.#isReading = false;
  }

  resumeReading(): void {
    this.#isReading = true;
    this.#wake?.();
  }

  override _read(): void {}

  override _write(bytes: Buffer, _encoding: BufferEncoding, done: () => void): void {
    const take = (): void => {
      this.#wake = undefined;
      this.bytesWritten += bytes.length;
      this.received += bytes.toString("latin1");
      done();
    };
    if (this.#isReading) take();
    else this.#wake = take;
  }
}

export interface ReceivedResponse {
  readonly status: number;
  readonly head: string;
  readonly body: string;
  readonly trailers: string;
}

/**
 * Splits the text that a client received into responses. `methods` lists the request methods. Omits
 * an incomplete response at the end.
 */
export function parseResponses(
  text: string,
  methods: readonly string[],
): readonly ReceivedResponse[] {
  const found: ReceivedResponse[] = [];
  let at = 0;
  while (at < text.length) {
    const end = text.indexOf("\r\n\r\n", at) + 2;
    if (end === 1) return found;
    const head = text.slice(at, end);
    const status = Number(head.slice(9, 12));
    at = end + 2;
    if (status === 100) continue;
    const isEmpty = methods[found.length] === "HEAD" || status === 204 || status === 304;
    const length = /^content-length: (\d+)\r$/im.exec(head)?.[1];
    let [body, trailers] = ["", ""];
    if (isEmpty) {
      // The head may have a length all the same.
    } else if (length !== undefined) {
      body = text.slice(at, at + Number(length));
      at += Number(length);
    } else if (/^transfer-encoding: chunked\r$/im.test(head)) {
      for (let size = -1; size !== 0;) {
        const line = text.indexOf("\r\n", at);
        if (line === -1) return found;
        size = Number.parseInt(text.slice(at, line), 16);
        body += text.slice(line + 2, line + 2 + size);
        at = size === 0 ? line + 2 : line + 2 + size + 2;
      }
      const last = text.startsWith("\r\n", at) ? at : text.indexOf("\r\n\r\n", at) + 2;
      trailers = text.slice(at, last);
      at = last + 2;
    } else {
      body = text.slice(at);
      at = text.length;
    }
    if (at > text.length) return found;
    found.push({ status, head, body, trailers });
  }
  return found;
}
