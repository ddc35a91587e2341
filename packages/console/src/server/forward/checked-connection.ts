/** A connection whose input is held back until its first request is known to come from the user. */
import type { Socket } from "node:net";
import { Duplex } from "node:stream";
import { classifyConnection } from "./foreign-request.ts";

export class CheckedConnection extends Duplex {
  readonly #socket: Socket;
  /** The first bytes, buffered until they have been checked. */
  #head: Buffer | undefined = Buffer.alloc(0);

  constructor(socket: Socket) {
    super({ allowHalfOpen: true });
    this.#socket = socket;
    socket.on("data", (chunk: Buffer) => this.#take(chunk));
    socket.once("end", () => {
      if (this.#head && this.#head.length > 0) this.push(this.#head); // Too short for a request.
      this.push(null);
    });
    socket.on("error", () => socket.destroy()); // The client has disconnected: `close` follows.
    socket.once("close", () => this.destroy());
  }

  override _read(): void {
    this.#socket.resume();
  }

  override _write(chunk: Buffer, _encoding: BufferEncoding, done: () => void): void {
    this.#socket.write(chunk, () => done());
  }

  override _final(done: () => void): void {
    this.#socket.end(() => done());
  }

  override _destroy(error: Error | null, done: (error: Error | null) => void): void {
    this.#socket.destroy();
    done(error);
  }

  #take(chunk: Buffer): void {
    if (!this.#head) {
      if (!this.push(chunk)) this.#socket.pause();
      return;
    }
    this.#head = Buffer.concat([this.#head, chunk]);
    const verdict = classifyConnection(this.#head.toString("latin1"));
    if (verdict.kind === "undecided") return;
    const head = this.#head;
    this.#head = undefined;
    if (verdict.kind === "accepted") {
      this.push(head);
      return;
    }
    this.#socket.removeAllListeners("data").resume();
    const text = `${verdict.reason}\n`;
    this.#socket.end(
      `HTTP/1.1 403 Forbidden\r\ncontent-type: text/plain\r\ncontent-length: ${text.length}\r\nconnection: close\r\n\r\n${text}`,
      () => this.destroy(),
    );
  }
}
