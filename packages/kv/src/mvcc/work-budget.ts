import type { Clock } from "@sagong/base";
import type { MvccStore } from "./mvcc-store.ts";
import { BYTES_PER_KEY, type Steps } from "./steps.ts";

interface BudgetOptions {
  readonly clock: Pick<Clock, "monotonicMs">;
  readonly timeMs: number;
  /** The part of a whole slice's cost and time that this budget allows. Default: 1. */
  readonly share?: number;
}

/**
 * The work that fits into one turn of the event loop. It counts the cost that steps report, the bytes
 * that they read from the disk, and their time.
 */
export class WorkBudget {
  readonly #reads: MvccStore["reads"];
  readonly #clock: BudgetOptions["clock"];
  readonly #keysMax: number;
  readonly #startBytes: number;
  readonly #endMs: number;
  #keys = 0;
  #isUsed = false;

  constructor(
    { reads, limits }: Pick<MvccStore, "reads" | "limits">,
    { clock, timeMs, share = 1 }: BudgetOptions,
  ) {
    this.#reads = reads;
    this.#clock = clock;
    this.#keysMax = share * limits.sliceKeys;
    this.#startBytes = reads.readBytes;
    this.#endMs = clock.monotonicMs() + share * timeMs;
  }

  /** False before the first step, so that each turn makes progress. */
  get isSpent(): boolean {
    if (!this.#isUsed) return false;
    const keys = this.#keys + (this.#reads.readBytes - this.#startBytes) / BYTES_PER_KEY;
    return keys >= this.#keysMax || this.#clock.monotonicMs() >= this.#endMs;
  }

  /** Runs at least one step. Stops when the steps end, have a need, or have spent the budget. */
  runSlice<Result, Need>(steps: Steps<Result, Need>): IteratorResult<number | Need, Result> {
    this.#isUsed = true;
    for (;;) {
      const step = steps.next();
      if (step.done || typeof step.value !== "number") return step;
      this.#keys += step.value;
      if (this.isSpent) return step;
    }
  }
}
