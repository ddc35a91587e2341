/**
 * The most recently applied transactions, by revision, in memory. Nearly every watcher that lags
 * behind needs only these. Older ones are in the store.
 *
 * C1 there is no gap in the revisions from `first` to `last`: each transaction with changes gets
 *    the next revision (M1 of MVCC).
 */
import { AssertionError } from "@sagong/base";
import type { Change } from "../mvcc/change.ts";

/** Approximate memory of a change in addition to its pair: its objects, and its key as text. */
const OVERHEAD_BYTES = 200;
/** Maximum number of removed transactions that stay in the array before it is trimmed. */
const GONE_MAX = 1_024;

export class RecentChanges {
  #transactions: (readonly Change[])[] = [];
  /** The estimated size of each transaction. It is stored because a later estimate could differ. */
  #sizes: number[] = [];
  /** Index of `first` in the array. The elements before it have been removed. */
  #head = 0;
  #first = 0;
  #bytes = 0;
  /** The newest revision that the last `expire` has seen. */
  #seen = 0;
  readonly #bytesMax: number;

  constructor(bytesMax: number) {
    this.#bytesMax = bytesMax;
  }

  /** The oldest revision in memory. Has no meaning if there is none. */
  get first(): number {
    return this.#first;
  }

  get last(): number {
    return this.#first + this.#transactions.length - this.#head - 1;
  }

  get isEmpty(): boolean {
    return this.#transactions.length === this.#head;
  }

  has(revision: number): boolean {
    return revision >= this.#first && revision <= this.last;
  }

  /** Returns the changes of a revision, which must be in memory. */
  at(revision: number): readonly Change[] {
    // `has` guarantees that the element exists.
    return this.#transactions[this.#head + revision - this.#first] as readonly Change[];
  }

  /** Returns the approximate memory of the changes. */
  append(changes: readonly Change[], revision: number): number {
    if (this.isEmpty) this.#first = revision;
    if (revision !== this.#first + this.#transactions.length - this.#head) {
      throw new AssertionError(
        `the changes of revision ${revision} come behind those of ${this.last}`,
      );
    }
    const bytes = bytesOf(changes);
    this.#transactions.push(changes);
    this.#sizes.push(bytes);
    this.#bytes += bytes;
    while (this.#bytes > this.#bytesMax) this.#dropOldest();
    return bytes;
  }

  /**
   * Drops the changes that were already present at the previous call. Called periodically, so a
   * change is kept for one to two intervals.
   */
  expire(): void {
    while (!this.isEmpty && this.#first <= this.#seen) this.#dropOldest();
    this.#seen = this.last;
  }

  clear(): void {
    this.#transactions = [];
    this.#sizes = [];
    this.#head = 0;
    this.#bytes = 0;
  }

  #dropOldest(): void {
    this.#bytes -= this.#sizes[this.#head] ?? 0;
    this.#transactions[this.#head++] = [];
    this.#first++;
    if (this.#head < GONE_MAX || this.#head * 2 < this.#transactions.length) return;
    this.#transactions = this.#transactions.slice(this.#head);
    this.#sizes = this.#sizes.slice(this.#head);
    this.#head = 0;
  }
}

/** Returns the approximate memory of `changes`. */
export function bytesOf(changes: readonly Change[]): number {
  let bytes = 0;
  for (const change of changes) bytes += OVERHEAD_BYTES + change.byteLength;
  return bytes;
}
