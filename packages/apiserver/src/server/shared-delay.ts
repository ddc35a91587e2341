/**
 * A short pause that many callers share. A caller that arrives during a pause waits until the pause
 * ends. Watches pause after each write, so many changes need only one write per watch. Many watches
 * on one connection need only one system call.
 */
import type { Clock } from "@sagong/base";

export class SharedDelay {
  readonly #clock: Clock;
  readonly #ms: number;
  #running: Promise<void> | undefined;

  constructor(clock: Clock, ms: number) {
    this.#clock = clock;
    this.#ms = ms;
  }

  /** Resolves after at most `ms` milliseconds. */
  wait(): Promise<void> {
    this.#running ??= new Promise((resolve) => {
      this.#clock.schedule(this.#ms, () => {
        this.#running = undefined;
        resolve();
      });
    });
    return this.#running;
  }
}
