/**
 * Limits a listener's number of connections. At the limit, a new connection replaces the connection
 * that has been silent longest. A client that opens thousands of silent connections therefore
 * cannot lock other clients out.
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

  /** Reserves a connection slot. Returns false if no slot is available for `socket`. */
  take(socket: Socket): boolean {
    const isFull = this.#taken >= this.#max;
    if (isFull && !this.#evictSilent()) return false;
    this.#taken++;
    const name = connectionKeyOf(socket);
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
   * Marks the connection as no longer silent. `socket` may be the TLS socket, which is a different
   * object from the socket that reserved the slot.
   */
  markActive(socket: Socket): void {
    this.#silent.delete(connectionKeyOf(socket));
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
function connectionKeyOf({ remoteAddress, remotePort, localPort }: Socket): string {
  return `${remoteAddress} ${remotePort} ${localPort}`;
}
