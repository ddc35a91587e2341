import type { DiskReads } from "../mvcc/disk-reads.ts";
import type { Steps, Wait } from "../mvcc/steps.ts";

/** Work for watchers, which synchronous calls continue. A wait for the disk ends with `onGateOpened`. */
export class WaitingSteps {
  readonly #steps: Steps<void, Wait>;
  readonly #reads: DiskReads;
  #isWaiting = false;
  #failure: { readonly error: unknown } | undefined;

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
      const { done, value } = this.#next();
      if (done) return true;
      if (typeof value !== "number") this.#waitFor(value);
      else if (isTimeUp()) break;
    }
    return false;
  }

  /** Repeats a failure. The generator itself would answer that it is done. */
  #next(): IteratorResult<number | Wait, void> {
    if (this.#failure) throw this.#failure.error;
    try {
      return this.#steps.next();
    } catch (error) {
      this.#failure = { error };
      throw error;
    }
  }

  #waitFor(fetched: Wait): void {
    this.#isWaiting = true;
    void fetched.then(() => {
      this.#isWaiting = false;
      this.#reads.onGateOpened();
    });
  }
}
