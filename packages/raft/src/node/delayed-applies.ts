/**
 * Decides when a follower that no client uses applies committed entries. The leader waits for the
 * follower's acknowledgement, but nobody waits for its state. So the follower begins its write first.
 * Small entries are collected, because each round of applying has a fixed cost.
 *
 * D1 an entry waits for at most `DELAY_MS`.
 * D2 the first entry after a pause of `DELAY_MS` does not wait.
 */
import type { Clock, Timer } from "@sagong/base";

const DELAY_MS = 10;
/** Entries of this total size are worth applying in their own round. */
const ENOUGH_BYTES = 16_384;

export class DelayedApplies {
  readonly #clock: Clock;
  readonly #onDue: () => void;
  #timer: Timer | undefined;
  /** Monotonic time until which entries may wait. */
  #dueMs = Number.NEGATIVE_INFINITY;

  /** `onDue` is called when waiting entries must be applied. */
  constructor(clock: Clock, onDue: () => void) {
    this.#clock = clock;
    this.#onDue = onDue;
  }

  /** Delays `bytes` of committed entries if possible. Returns false if the caller must apply them now. */
  tryDelay(bytes: number): boolean {
    const nowMs = this.#clock.monotonicMs();
    if (nowMs >= this.#dueMs || bytes >= ENOUGH_BYTES) {
      this.stop();
      this.#dueMs = nowMs + DELAY_MS;
      return false;
    }
    this.#timer ??= this.#clock.schedule(this.#dueMs - nowMs, () => {
      this.#timer = undefined;
      this.#dueMs = this.#clock.monotonicMs() + DELAY_MS;
      this.#onDue();
    });
    return true;
  }

  stop(): void {
    this.#timer?.cancel();
    this.#timer = undefined;
  }
}
