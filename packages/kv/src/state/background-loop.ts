/**
 * Runs background work in slices: calls `step` repeatedly while there is work to do, and lets the
 * event loop handle requests in between. Used for the clean-up of compactions and for slow
 * watchers.
 */
import type { Clock, Timer } from "@sagong/base";

/**
 * "more": continue after the other work of the event loop. "later": continue after a pause. "idle":
 * wait for `wake`.
 */
export type StepOutcome = "more" | "later" | "idle";

interface BackgroundLoopOptions {
  readonly clock: Clock;
  /** Runs a callback in the next turn of the event loop. */
  readonly defer: (callback: () => void) => void;
  readonly pauseMs: number;
  readonly step: () => StepOutcome;
  readonly onError: (error: unknown) => void;
}

export class BackgroundLoop {
  readonly #options: BackgroundLoopOptions;
  #deferred = false;
  #timer: Timer | undefined;
  #closed = false;
  #idle: (() => void)[] = [];

  constructor(options: BackgroundLoopOptions) {
    this.#options = options;
  }

  /** Called when there may be work to do. */
  wake(): void {
    if (this.#deferred || this.#closed) return;
    this.#timer?.cancel();
    this.#timer = undefined;
    this.#deferred = true;
    this.#options.defer(() => this.#run());
  }

  /** Resolves when there is no work left. */
  waitUntilIdle(): Promise<void> {
    if (this.#closed || (!this.#deferred && !this.#timer)) return Promise.resolve();
    return new Promise((resolve) => this.#idle.push(resolve));
  }

  close(): void {
    this.#closed = true;
    this.#timer?.cancel();
    this.#timer = undefined;
    this.#resolveIdleWaiters();
  }

  #run(): void {
    this.#deferred = false;
    if (this.#closed) return;
    let outcome: StepOutcome;
    try {
      outcome = this.#options.step();
    } catch (error) {
      this.close();
      this.#options.onError(error);
      return;
    }
    if (outcome === "more") return this.wake();
    if (outcome === "idle") return this.#resolveIdleWaiters();
    this.#timer = this.#options.clock.schedule(this.#options.pauseMs, () => {
      this.#timer = undefined;
      this.wake();
    });
  }

  #resolveIdleWaiters(): void {
    for (const resolve of this.#idle.splice(0)) resolve();
  }
}
