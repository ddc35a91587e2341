/**
 * Sends entries that are held back for a follower (core/idle-follower.ts) after a maximum delay, even if
 * there are only a few. This limits how far the follower's log and state are behind.
 */
import type { Clock, Timer } from "@sagong/base";

export class DelayedAppends {
  readonly #clock: Clock;
  readonly #heldMs: number;
  readonly #onDue: () => void;
  #timer: Timer | undefined;

  /** `onDue` is called when entries must not be held back any longer. */
  constructor(clock: Clock, heldMs: number, onDue: () => void) {
    this.#clock = clock;
    this.#heldMs = heldMs;
    this.#onDue = onDue;
  }

  /** Called after a turn. `hasHeld`: entries are held back for some follower. */
  afterTurn(hasHeld: boolean): void {
    if (!hasHeld) return;
    this.#timer ??= this.#clock.schedule(this.#heldMs, () => {
      this.#timer = undefined;
      this.#onDue();
    });
  }

  stop(): void {
    this.#timer?.cancel();
    this.#timer = undefined;
  }
}
