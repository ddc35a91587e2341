/**
 * Watches a client's connection: detects lost connections with pings, and closes connections that
 * nobody uses.
 */
import type { Clock, Timer } from "@sagong/base";

/** Ping interval. A lost connection is detected by writing to it. */
const PING_MS = 30_000;
/** The kubelet's default for --streaming-connection-idle-timeout. */
const IDLE_LIMIT_MS = 4 * 60 * 60 * 1_000;

export interface WatchedSession {
  ping(): void;
  close(): void;
}

export class SessionKeepalive {
  readonly #clock: Clock;
  #usedAtMs: number;
  #timer: Timer | undefined;

  constructor(clock: Clock) {
    this.#clock = clock;
    this.#usedAtMs = clock.monotonicMs();
  }

  /** Called when data was transferred. */
  readonly touch = (): void => {
    this.#usedAtMs = this.#clock.monotonicMs();
  };

  start(session: WatchedSession): void {
    this.#timer = this.#clock.schedule(PING_MS, () => {
      if (this.#clock.monotonicMs() - this.#usedAtMs >= IDLE_LIMIT_MS) return session.close();
      session.ping();
      this.start(session);
    });
  }

  stop(): void {
    this.#timer?.cancel();
  }
}
