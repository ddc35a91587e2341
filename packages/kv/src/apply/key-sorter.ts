/**
 * Sorts the keys of a range in small steps, and keeps only the keys within the limit. The sorter is
 * a binary heap with the answer's last key on top. Keys of equal rank keep their order.
 */
import { compareBytes } from "@sagong/base";

/** A number or a value by which a key is sorted. All ranks of a sorter have the same type. */
export type Rank = number | Uint8Array;

interface RankedKey {
  readonly key: string;
  readonly rank: Rank;
  readonly order: number;
}

export class KeySorter {
  readonly #sign: number;
  readonly #limit: number;
  readonly #heap: RankedKey[] = [];
  /** Keys already removed from the heap, in reverse answer order. */
  readonly #reversed: string[] = [];
  #added = 0;

  constructor({ isDescending, limit }: { readonly isDescending: boolean; readonly limit: number }) {
    this.#sign = isDescending ? -1 : 1;
    this.#limit = limit;
  }

  add(key: string, rank: Rank): void {
    const one = { key, rank, order: this.#added++ };
    if (this.#heap.length < this.#limit) this.#siftUp(one);
    else if (this.#isAfter(this.#at(0), one)) this.#siftDown(one);
  }

  /** Puts one more key into its place. Returns false if all keys are sorted. Call it after the last `add`. */
  sortOne(): boolean {
    const [top] = this.#heap;
    const last = this.#heap.pop();
    if (top === undefined || last === undefined) return false;
    this.#reversed.push(top.key);
    if (last !== top) this.#siftDown(last);
    return true;
  }

  /** Removes and returns the first of the sorted keys. */
  takeFirst(): string | undefined {
    return this.#reversed.pop();
  }

  /** Adds a key at the bottom of the heap, and moves it up to its place. */
  #siftUp(one: RankedKey): void {
    let at = this.#heap.length;
    while (at > 0 && this.#isAfter(one, this.#at((at - 1) >> 1))) {
      this.#heap[at] = this.#at((at - 1) >> 1);
      at = (at - 1) >> 1;
    }
    this.#heap[at] = one;
  }

  /** Replaces the top of the heap by a key, and moves it down to its place. */
  #siftDown(one: RankedKey): void {
    const { length } = this.#heap;
    let at = 0;
    for (let child = 1; child < length; child = 2 * at + 1) {
      if (child + 1 < length && this.#isAfter(this.#at(child + 1), this.#at(child))) child++;
      if (!this.#isAfter(this.#at(child), one)) break;
      this.#heap[at] = this.#at(child);
      at = child;
    }
    this.#heap[at] = one;
  }

  #at(index: number): RankedKey {
    return this.#heap[index] as RankedKey; // Callers pass an index in range.
  }

  #isAfter(a: RankedKey, b: RankedKey): boolean {
    return (this.#sign * compareRanks(a.rank, b.rank) || a.order - b.order) > 0;
  }
}

function compareRanks(a: Rank, b: Rank): number {
  // `a` and `b` have the same type.
  return typeof a === "number" ? a - (b as number) : compareBytes(a, b as Uint8Array);
}
