/**
 * Lets long requests take turns with all others. Code calls `pause()` between the steps of its
 * work. The call costs almost nothing until the current callback of the event loop has run for a
 * slice. Then the caller waits in a queue, and the server handles its connections first.
 */
import type { Pause } from "@sagong/api";
import type { Clock } from "@sagong/base";

/** Usual requests take less than a millisecond, so they almost never wait. */
const SLICE_MS = 10;

/**
 * After a step of this length the queue rests for a tenth of the step's time. Other requests can then
 * get their answer from the store, and wait for only one step.
 */
const LONG_STEP_MS = 30;
const REST_SHARE = 0.1;

export class Turns {
  readonly #clock: Pick<Clock, "monotonicMs" | "schedule">;
  /** First in, first out. The limits of requests in flight bound its length. */
  readonly #waiters: (() => void)[] = [];
  /** Start of the current slice. Undefined between slices. */
  #startMs: number | undefined;
  #isScheduled = false;

  constructor(clock: Pick<Clock, "monotonicMs" | "schedule">) {
    this.#clock = clock;
  }

  readonly pause: Pause = () => {
    if (this.#startMs === undefined) {
      this.#startMs = this.#clock.monotonicMs();
      afterPromises(() => (this.#startMs = undefined));
    }
    const spentMs = this.#spentMs();
    if (spentMs < SLICE_MS) return undefined;
    this.#schedule(spentMs);
    return new Promise((resolve) => this.#waiters.push(resolve));
  };

  #spentMs(): number {
    return this.#startMs === undefined ? 0 : this.#clock.monotonicMs() - this.#startMs;
  }

  #schedule(spentMs: number): void {
    if (this.#isScheduled) return;
    this.#isScheduled = true;
    const start = (): void => {
      this.#isScheduled = false;
      this.#startMs = this.#clock.monotonicMs();
      this.#resume();
    };
    // A single immediate would follow the current callback before any connection is read.
    if (spentMs < LONG_STEP_MS) setImmediate(() => setImmediate(start));
    else
      this.#clock.schedule(Math.min(spentMs * REST_SHARE, LONG_STEP_MS), () => setImmediate(start));
  }

  /** Resumes one waiter after another, until the slice is spent. */
  #resume(): void {
    this.#waiters.shift()?.();
    afterPromises(() => {
      const spentMs = this.#spentMs();
      if (this.#waiters.length > 0 && spentMs < SLICE_MS) return this.#resume();
      this.#startMs = undefined;
      if (this.#waiters.length > 0) this.#schedule(spentMs);
    });
  }
}

/** Runs the callback when no reaction to a promise is left, but before the event loop continues. */
function afterPromises(callback: () => void): void {
  queueMicrotask(() => process.nextTick(callback));
}
