/** All sockets of a proxy. Limits their number, and closes them with the proxy. */
import type { Socket } from "node:net";
import type { Logger } from "@sagong/base";

/**
 * Maximum number of sockets, enough for 8,000 connections. This is below the limit of open files on
 * most systems (20,000 or more).
 */
const MAX_SOCKETS = 16_000;

export class Connections {
  readonly #open = new Set<Socket>();
  readonly #logger: Logger;
  #isClosed = false;

  constructor(logger: Logger) {
    this.#logger = logger;
  }

  get isClosed(): boolean {
    return this.#isClosed;
  }

  /** Registers a socket. Returns false and destroys it if there are too many. */
  add(socket: Socket): boolean {
    if (this.#isClosed || this.#open.size >= MAX_SOCKETS) {
      if (!this.#isClosed) this.#logger.warn("connection refused: too many connections");
      socket.on("error", () => {}); // The socket is destroyed anyway.
      socket.destroy();
      return false;
    }
    this.#open.add(socket);
    socket.once("close", () => this.#open.delete(socket));
    return true;
  }

  close(): void {
    this.#isClosed = true;
    for (const socket of this.#open) socket.destroy();
  }
}
