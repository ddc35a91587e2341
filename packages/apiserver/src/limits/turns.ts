/**
 * Lets long requests take turns with all others. Code calls `pause()` between the steps of its
 * work. The call costs almost nothing until the current callback of the event loop has run for a
 * slice. Then the caller waits in a queue, and the server handles its connections first.
 */
import type { Clock } from "@sagong/base";

/** Undefined if the caller may continue at once. */
export type Pause = () => Promise<void> | undefined;

/** For clusters in virtual time, where work takes no time. */
export const NO_PAUSE: Pause = () => undefined;

/** Usual requests take less than a millisecond, so they almost never wait. */
const SLICE_MS = 10;

export class Turns {
  readonly #clock: Pick<Clock, "monotonicMs">;
  /** First in, first out. The limits of requests in flight bound its length. */
  readonly #waiters: (() => void)[] = [];
  /** Start of the current slice. Undefined between slices. */
  #startMs: number | undefined;
  #isScheduled = false;

  constructor(clock: Pick<Clock, "monotonicMs">) {
    this.#clock = clock;
  }

  readonly pause: Pause = () => {
    if (this.#startMs === undefined) {
      this.#startMs = this.#clock.monotonicMs();
      afterPromises(() => (this.#startMs = undefined));
    }
    if (!this.#isSpent()) return undefined;
    this.#schedule();
    return new Promise((resolve) => this.#waiters.push(resolve));
  };

  #isSpent(): boolean {
    return this.#clock.monotonicMs() - (this.#startMs ?? Infinity) >= SLICE_MS;
  }

  #schedule(): void {
    if (this.#isScheduled) return;
    this.#isScheduled = true;
    setImmediate(() => {
      this.#isScheduled = false;
      this.#startMs = this.#clock.monotonicMs();
      this.#resume();
    });
  }

  /** Resumes one waiter after another, until the slice is spent. */
  #resume(): void {
    this.#waiters.shift()?.();
    afterPromises(() => {
      if (this.#waiters.length > 0 && !this.#isSpent()) return this.#resume();
      this.#startMs = undefined;
      if (this.#waiters.length > 0) this.#schedule();
    });
  }
}

/** Runs the callback when no reaction to a promise is left, but before the event loop continues. */
function afterPromises(callback: () => void): void {
  queueMicrotask(() => process.nextTick(callback));
}
