/**
 * Timeouts of many connections with a single timer. Setting a timeout only writes a number, because
 * a proxy sets several per request. Timeouts fire up to a second late, and never early.
 */
import type { Clock, Timer } from "@sagong/base";

const CHECK_MS = 1_000;

export interface TimedConnection {
  /** Clock time at which `onTimeout` is due. Infinity means no timeout. */
  timeoutAtMs: number;
  onTimeout(): void;
}

export class ConnectionTimeouts {
  readonly #clock: Clock;
  readonly #connections = new Set<TimedConnection>();
  #timer: Timer | undefined;

  constructor({ clock }: { readonly clock: Clock }) {
    this.#clock = clock;
  }

  /** Replaces the connection's timeout. */
  set(connection: TimedConnection, delayMs: number): void {
    connection.timeoutAtMs = this.#clock.monotonicMs() + delayMs;
  }

  add(connection: TimedConnection): void {
    this.#connections.add(connection);
    this.#timer ??= this.#clock.schedule(CHECK_MS, () => this.#expireConnections());
  }

  delete(connection: TimedConnection): void {
    this.#connections.delete(connection);
    if (this.#connections.size > 0) return;
    this.#timer?.cancel();
    this.#timer = undefined;
  }

  #expireConnections(): void {
    this.#timer = undefined;
    const nowMs = this.#clock.monotonicMs();
    for (const connection of this.#connections) {
      if (connection.timeoutAtMs > nowMs) continue;
      connection.timeoutAtMs = Infinity;
      connection.onTimeout();
    }
    if (this.#connections.size > 0)
      this.#timer ??= this.#clock.schedule(CHECK_MS, () => this.#expireConnections());
  }
}
