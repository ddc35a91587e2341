/**
 * Waits for one promise after another until it is interrupted. `Promise.race` against a promise
 * that lives as long as the call would keep every value in memory: a day-long stream would keep all
 * of that day's messages.
 */
export class Interruption {
  #isInterrupted = false;
  #reason: unknown;
  #interruptWait: ((reason: unknown) => void) | undefined;

  /** Rejects the current wait and all later ones. Has no effect the second time. */
  interrupt(reason: unknown): void {
    if (this.#isInterrupted) return;
    this.#isInterrupted = true;
    this.#reason = reason;
    this.#interruptWait?.(reason);
  }

  /** Settles like `promise`, or rejects with the reason of the interruption. Only one wait at a time. */
  waitFor<T>(promise: Promise<T>): Promise<T> {
    if (this.#isInterrupted) {
      promise.catch(() => {}); // Nobody handles this promise any more.
      return Promise.reject(this.#reason);
    }
    return new Promise((resolve, reject) => {
      this.#interruptWait = reject;
      promise.then(resolve, reject);
    });
  }
}
