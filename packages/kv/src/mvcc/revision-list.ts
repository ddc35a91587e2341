/**
 * The older revisions of one key, as pairs of numbers in order. Short lists, which most keys have,
 * are plain arrays. Long lists are typed arrays, because V8's garbage collector scans every array
 * of numbers whenever it marks. A key that is written continuously can have millions of revisions
 * between two compactions.
 */

/** A list of this many elements or more is a typed array. */
export const LONG = 512;

export type RevisionList = number[] | LongList;

export class LongList {
  length: number;
  #numbers: Float64Array;

  constructor(numbers: ArrayLike<number>) {
    this.length = numbers.length;
    this.#numbers = new Float64Array(2 * numbers.length);
    this.#numbers.set(numbers);
  }

  /** `index` must be below the length. */
  at(index: number): number {
    return this.#numbers[index] as number;
  }

  push(first: number, second: number): void {
    const at = this.length;
    if (at + 2 > this.#numbers.length) {
      const grown = new Float64Array(2 * this.#numbers.length);
      grown.set(this.#numbers);
      this.#numbers = grown;
    }
    this.#numbers[at] = first;
    this.#numbers[at + 1] = second;
    this.length += 2;
  }

  /** Returns a view that is valid until the next change. */
  from(start: number): Float64Array {
    return this.#numbers.subarray(start, this.length);
  }

  insert(at: number, first: number, second: number): void {
    this.push(first, second);
    this.#numbers.copyWithin(at + 2, at, this.length - 2);
    this.#numbers[at] = first;
    this.#numbers[at + 1] = second;
  }
}

/** Returns undefined after the end. */
export function numberAt(list: RevisionList, index: number): number | undefined {
  if (!(list instanceof LongList)) return list[index];
  return index < list.length ? list.at(index) : undefined;
}

/** Returns the list with another pair at the end. The given list must not be used afterwards. */
export function withPair(list: RevisionList, first: number, second: number): RevisionList {
  if (!(list instanceof LongList) && list.length >= LONG) return toLongList(list, first, second);
  list.push(first, second);
  return list;
}

function toLongList(list: readonly number[], first: number, second: number): LongList {
  const long = new LongList(list);
  long.push(first, second);
  return long;
}

/** Returns the list with a pair inserted at an index. The given list must not be used afterwards. */
export function withPairAt(
  list: RevisionList,
  at: number,
  [first, second]: readonly [first: number, second: number],
): RevisionList {
  if (list instanceof LongList) list.insert(at, first, second);
  else list.splice(at, 0, first, second);
  return list;
}

/** Returns the elements from `start` on. */
export function tailOf(list: RevisionList, start: number): RevisionList {
  if (!(list instanceof LongList)) return list.slice(start);
  const tail = list.from(start);
  return tail.length < LONG ? [...tail] : new LongList(tail);
}
