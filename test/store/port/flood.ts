/**
 * Opens thousands of idle or malicious connections to one port and holds them open at the same
 * time.
 */
import { connect, type Socket } from "node:net";

export type ConnectionStart =
  | "idle"
  | "half a preface"
  | "half a TLS hello"
  | "half a header"
  | "a body without end";

/** Bytes that a connection sends before it becomes silent. */
export const BEGINNINGS: Readonly<Record<ConnectionStart, string | Buffer>> = {
  idle: "",
  "half a preface": "PRI * HT",
  "half a TLS hello": Buffer.of(0x16, 3, 1, 1, 0, 1),
  "half a header": "POST /v3/kv/range HTTP/1.1\r\nHost: x\r\nContent-Le",
  "a body without end":
    "POST /v3/kv/range HTTP/1.1\r\nHost: x\r\nTransfer-Encoding: chunked\r\n\r\n1\r\n{\r\n",
};

/**
 * Number of connections that are opened at once. The system's queue holds connections that are not
 * accepted yet.
 */
const BATCH = 200;

export class Flood {
  readonly #port: number;
  readonly #sockets = new Set<Socket>();

  constructor(endpoint: string) {
    this.#port = Number(endpoint.split(":").at(-1));
  }

  /** Number of connections that the server has not closed. */
  get openCount(): number {
    return this.#sockets.size;
  }

  async open(count: number, beginning: ConnectionStart): Promise<void> {
    for (let left = count; left > 0; left -= BATCH) {
      const batch = Array.from({ length: Math.min(left, BATCH) }, () =>
        this.#openConnection(beginning),
      );
      await Promise.all(batch);
    }
  }

  close(): void {
    for (const socket of this.#sockets) socket.destroy();
  }

  async #openConnection(beginning: ConnectionStart): Promise<void> {
    const socket = connect({ port: this.#port, host: "127.0.0.1" });
    this.#sockets.add(socket);
    socket.on("error", () => socket.destroy()); // The server may close the connection at any time.
    socket.once("close", () => this.#sockets.delete(socket));
    socket.resume();
    await new Promise<void>((resolve) => {
      socket.once("connect", () => resolve());
      socket.once("close", () => resolve());
    });
    socket.write(BEGINNINGS[beginning]);
  }
}
