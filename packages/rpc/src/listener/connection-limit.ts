/**
 * Limits the number of a listener's connections. If the limit is reached, a new connection replaces
 * the one that has been silent for the longest time. So a client that opens thousands of silent
 * connections cannot keep others out.
 */
import type { Socket } from "node:net";

export class ConnectionLimit {
  readonly #max: number;
  /** Silent connections, in the order of their arrival. */
  readonly #silent = new Map<string, Socket>();
  #taken = 0;

  constructor(max: number) {
    this.#max = max;
  }

  /** Reserves a place. Returns false if there is none for `socket`. */
  take(socket: Socket): boolean {
    const isFull = this.#taken >= this.#max;
    if (isFull && !this.#evictSilent()) return false;
    this.#taken++;
    const name = nameOf(socket);
    this.#silent.set(name, socket);
    socket.once("close", () => {
      this.#taken--;
      if (this.#silent.get(name) === socket) this.#silent.delete(name);
    });
    return true;
  }

  get isFull(): boolean {
    return this.#taken >= this.#max;
  }

  /**
   * Marks the connection as not silent. `socket` may be the TLS socket, which is another object
   * than the one that reserved the place.
   */
  hasSpoken(socket: Socket): void {
    this.#silent.delete(nameOf(socket));
  }

  #evictSilent(): boolean {
    for (const [name, socket] of this.#silent) {
      this.#silent.delete(name);
      socket.destroy();
      return true;
    }
    return false;
  }
}

/**
 * Identifies a connection by both of its ends. The connections of a Unix socket have no addresses,
 * and share one name.
 */
function nameOf({ remoteAddress, remotePort, localPort }: Socket): string {
  return `${remoteAddress} ${remotePort} ${localPort}`;
}
