/**
 * The timeouts of one connection, with a single timer. The client must finish the HTTP/2 handshake
 * and every header section, accept the data that is sent to it, and answer a PING after a long
 * silence. A client that does not is gone or malicious.
 *
 *   set up ──SETTINGS acknowledged──▶ idle ──silent for long──▶ asked ──silent──▶ cut
 *     └── too late: SETTINGS_TIMEOUT   ▲                          │
 *                                      └────────── heard ─────────┘
 */
import type { Clock, Timer } from "@sagong/base";

export interface ConnectionTimeouts {
  /** Timeout from the first byte until our SETTINGS are acknowledged (RFC 9113 §6.5.3). */
  readonly setupMs: number;
  /**
   * A client is pinged after `silenceMs` of silence (0 disables this), and has `answerMs` to
   * answer.
   */
  readonly silenceMs: number;
  readonly answerMs: number;
  /** Maximum time between the first and the last frame of a header section. */
  readonly headMs: number;
  /** Maximum time that a client may go without reading any of its pending data. */
  readonly stallMs: number;
}

/** `silenceMs` and `answerMs` are gRPC's defaults for servers (GRPC_ARG_KEEPALIVE_TIME_MS and related options). */
export const DEFAULT_TIMES: ConnectionTimeouts = {
  setupMs: 30_000,
  silenceMs: 7_200_000,
  answerMs: 20_000,
  headMs: 10_000,
  stallMs: 60_000,
};

export interface WatchedConnection {
  readonly isSetUp: boolean;
  ping(): void;
  /** Closes the connection with GOAWAY, because the client has not completed the handshake. */
  refuseSetup(): void;
  /** Destroys the connection at once. */
  cut(): void;
}

export class TimeoutMonitor {
  readonly #connection: WatchedConnection;
  readonly #clock: Clock;
  readonly #times: ConnectionTimeouts;
  #timer: Timer | undefined;
  #head: Timer | undefined;
  #stall: Timer | undefined;
  #hasReceived = false;
  #isStopped = false;

  constructor(
    connection: WatchedConnection,
    {
      clock,
      times = DEFAULT_TIMES,
    }: { readonly clock: Clock; readonly times?: ConnectionTimeouts },
  ) {
    this.#connection = connection;
    this.#clock = clock;
    this.#times = times;
  }

  start(): void {
    this.#awaitSetup(this.#times.setupMs);
  }

  /** Called when data has arrived. `isWithinHead`: a header section has begun and not ended. */
  onDataReceived(isWithinHead: boolean): void {
    this.#hasReceived = true;
    if (isWithinHead) {
      if (!this.#isStopped) this.#head ??= this.#scheduleClose(this.#times.headMs);
    } else if (this.#head !== undefined) {
      this.#head.cancel();
      this.#head = undefined;
    }
  }

  /** Called when the client does not accept waiting data. */
  onStalled(): void {
    if (!this.#isStopped) this.#stall ??= this.#scheduleClose(this.#times.stallMs);
  }

  /** Called when the client has accepted data. */
  onProgress(): void {
    this.#stall?.cancel();
    this.#stall = undefined;
  }

  stop(): void {
    this.#isStopped = true;
    this.#timer?.cancel();
    this.#head?.cancel();
    this.#stall?.cancel();
  }

  #awaitSetup(leftMs: number): void {
    // Checks at least every `silenceMs`, so that short keepalives begin soon after the setup.
    const stepMs = Math.min(leftMs, this.#times.silenceMs || leftMs);
    this.#timer = this.#clock.schedule(stepMs, () => {
      if (this.#connection.isSetUp) this.#awaitSilence();
      else if (stepMs < leftMs) this.#awaitSetup(leftMs - stepMs);
      else this.#connection.refuseSetup();
    });
  }

  #awaitSilence(): void {
    if (this.#times.silenceMs === 0) return;
    this.#hasReceived = false;
    this.#timer = this.#clock.schedule(this.#times.silenceMs, () => {
      if (this.#hasReceived) return this.#awaitSilence();
      this.#connection.ping();
      this.#timer = this.#clock.schedule(this.#times.answerMs, () => {
        if (this.#hasReceived) this.#awaitSilence();
        else this.#connection.cut();
      });
    });
  }

  #scheduleClose(delayMs: number): Timer {
    return this.#clock.schedule(delayMs, () => this.#connection.cut());
  }
}
