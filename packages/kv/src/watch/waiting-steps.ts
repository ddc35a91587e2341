import type { DiskReads } from "../mvcc/disk-reads.js";
import type { Steps, Wait } from "../mvcc/steps.js";

/** Work for watchers, which synchronous calls continue. A wait for the disk ends with `onGateOpened`. */
export class WaitingSteps {
  readonly #steps: Steps<void, Wait>;
  readonly #reads: DiskReads;
  #isWaiting = false;

  constructor(steps: Steps<void, Wait>, reads: DiskReads) {
    this.#steps = steps;
    this.#reads = reads;
  }

  get isWaiting(): boolean {
    return this.#isWaiting;
  }

  /** Returns true at the end of the work, or false if the time is up or the work is waiting. */
  run(isTimeUp: () => boolean): boolean {
    while (!this.#isWaiting) {
      const { done, value } = this.#steps.next();
      if (done) return true;
      if (typeof value !== "number") this.#waitFor(value);
      else if (isTimeUp()) break;
    }
    return false;
  }

  #waitFor(fetched: Wait): void {
    this.#isWaiting = true;
    void fetched.then(() => {
      this.#isWaiting = false;
      this.#reads.onGateOpened();
    });
  }
}
