/**
 * Delays the answers to the PINGs with which gRPC's Go client measures the link. That client sends
 * one after each response, unless it still waits for an answer. With short responses, they would
 * double the system calls of both sides. The client enlarges its window only if 43 KiB arrive
 * during one PING, so the answer is sent at once when much data flows.
 */
import type { Clock, Timer } from "@sagong/base";

/** The content of these PINGs. Keepalives have another, and are never delayed. */
export const GO_PROBE: Uint8Array = Uint8Array.of(2, 4, 16, 16, 9, 14, 7, 7);
const DELAY_MS = 100;
const DELAY_BYTES = 32 * 1024;

export class ProbeAnswers {
  readonly #clock: Clock;
  readonly #send: () => void;
  /** Set while an answer is owed. */
  #timer: Timer | undefined;
  /** Since the last answer. */
  #sentBytes = 0;

  constructor(clock: Clock, send: () => void) {
    this.#clock = clock;
    this.#send = send;
  }

  onProbe(): void {
    if (this.#timer) this.#answer();
    if (this.#sentBytes >= DELAY_BYTES) this.#answer();
    else this.#timer = this.#clock.schedule(DELAY_MS, () => this.#answer());
  }

  onSent(bytes: number): void {
    this.#sentBytes += bytes;
    if (this.#timer && this.#sentBytes >= DELAY_BYTES) this.#answer();
  }

  stop(): void {
    this.#timer?.cancel();
    this.#timer = undefined;
  }

  #answer(): void {
    this.stop();
    this.#sentBytes = 0;
    this.#send();
  }
}
