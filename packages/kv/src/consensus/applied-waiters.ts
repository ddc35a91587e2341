/**
 * Tasks that wait until the state machine has applied a given index. The apply path checks for
 * waiters after each batch. If there are none, the check costs one comparison.
 */
import type { Clock, Timer } from "@sagong/base";
import { StoreError } from "../errors/store-error.ts";

interface Waiter {
  readonly index: number;
  readonly resolve: () => void;
  readonly reject: (error: Error) => void;
}

interface TimeoutOptions {
  readonly clock: Clock;
  readonly timeoutMs: number;
  /** Returns the time at which the state machine last made progress. The timeout counts from then. */
  readonly lastSliceMs?: () => number;
}

export class AppliedWaiters {
  #applied: number;
  #closed: Error | undefined;
  /** Unordered, because there are few: at most one for each read round and each internal task of the member. */
  #waiters: Waiter[] = [];

  constructor(applied: number) {
    this.#applied = applied;
  }

  get appliedIndex(): number {
    return this.#applied;
  }

  /** Resolves when `index` has been applied. Rejects if the member closes first. */
  waitFor(index: number): Promise<void> {
    if (index <= this.#applied) return Promise.resolve();
    if (this.#closed) return Promise.reject(this.#closed);
    return new Promise((resolve, reject) => this.#waiters.push({ index, resolve, reject }));
  }

  /**
   * Like `waitFor`, but rejects with "request timed out" after `timeoutMs`. The timeout is needed
   * because nothing is applied while the log hangs.
   */
  async waitWithTimeout(
    index: number,
    { clock, timeoutMs, lastSliceMs }: TimeoutOptions,
  ): Promise<void> {
    if (index <= this.#applied || this.#closed) return await this.waitFor(index);
    const applied = this.waitFor(index);
    const waiter = this.#waiters.at(-1);
    const expire = (): void => {
      const leftMs = (lastSliceMs?.() ?? -Infinity) + timeoutMs - clock.monotonicMs();
      if (leftMs > 0) {
        timer = clock.schedule(leftMs, expire);
        return;
      }
      this.#waiters = this.#waiters.filter((other) => other !== waiter);
      waiter?.reject(new StoreError("timeout"));
    };
    let timer: Timer = clock.schedule(timeoutMs, expire);
    try {
      await applied;
    } finally {
      timer.cancel();
    }
  }

  advanceTo(index: number): void {
    this.#applied = index;
    if (this.#waiters.length === 0) return;
    const due = this.#waiters.filter((waiter) => waiter.index <= index);
    this.#waiters = this.#waiters.filter((waiter) => waiter.index > index);
    for (const waiter of due) waiter.resolve();
  }

  close(error: Error): void {
    this.#closed = error;
    for (const waiter of this.#waiters.splice(0)) waiter.reject(error);
  }
}
