/**
 * Sends a streamed body over a connection, and reads no faster than the connection accepts data.
 *
 * OB1 A body that is shorter or longer than its announced length fails. Otherwise the receiver
 *     would read part of the next message as the body, or part of the body as the next message.
 */
import type { Socket } from "node:net";
import type { Readable } from "node:stream";

export interface OutgoingBodyOptions {
  readonly framing: BodyFraming;
  /** Lines of the trailer fields, read after the end of the body. */
  readonly trailers: () => string;
  /** Called for each part that was written. */
  readonly onPart: () => void;
  /** Called once, after the last byte was written or when the body has failed. */
  readonly onEnd: (isWhole: boolean) => void;
}

/** Announced length of the body, or how its end is marked. */
export type BodyFraming = number | "chunked" | "close";

/** Chunks up to this size are copied into one string together with their framing. */
const COPIED_BYTES = 8 * 1024;

export class OutgoingBody {
  readonly #socket: Socket;
  readonly #body: Readable;
  readonly #options: OutgoingBodyOptions;
  #left: number;
  #hasEnded = false;

  constructor(socket: Socket, body: Readable, options: OutgoingBodyOptions) {
    this.#socket = socket;
    this.#body = body;
    this.#options = options;
    this.#left = typeof options.framing === "number" ? options.framing : Infinity;
    body.on("data", this.#send);
    body.once("end", this.#finish);
    body.once("close", this.#abort);
    body.on("error", this.#abort);
    if (body.destroyed && !body.readableEnded) this.#abort();
  }

  /** Called when the connection takes data again. */
  drained(): void {
    if (!this.#hasEnded) this.#body.resume();
  }

  /** Stops reading without ending the body. */
  stop(): void {
    if (this.#hasEnded) return;
    this.#hasEnded = true;
    this.#body.off("data", this.#send);
    this.#body.off("end", this.#finish);
    this.#body.off("close", this.#abort);
    this.#body.pause();
  }

  readonly #send = (part: Buffer): void => {
    if (part.length === 0) return; // An empty chunk would mark the end.
    this.#left -= part.length;
    if (this.#left < 0) return this.#abort();
    if (!this.#write(part)) this.#body.pause();
    this.#options.onPart();
  };

  #write(part: Buffer): boolean {
    if (this.#options.framing !== "chunked") return this.#socket.write(part);
    const size = `${part.length.toString(16)}\r\n`;
    if (part.length <= COPIED_BYTES)
      return this.#socket.write(`${size}${part.toString("latin1")}\r\n`, "latin1");
    this.#socket.cork();
    this.#socket.write(size, "latin1");
    this.#socket.write(part);
    const isReady = this.#socket.write("\r\n", "latin1");
    this.#socket.uncork();
    return isReady;
  }

  readonly #finish = (): void => {
    const { framing, trailers, onEnd } = this.#options;
    if (typeof framing === "number" && this.#left > 0) return this.#abort();
    this.stop();
    if (framing === "chunked") this.#socket.write(`0\r\n${trailers()}\r\n`, "latin1");
    onEnd(true);
  };

  readonly #abort = (): void => {
    if (this.#hasEnded) return;
    this.stop();
    this.#options.onEnd(false);
  };
}
