/**
 * All keys with their histories. A hash table finds single keys, and a tree finds the keys of a
 * range. A deleted key remains until a compaction removes its last revision.
 */
import { toBinaryString } from "./binary-string.js";
import { historyHeapBytes } from "./history-heap-bytes.js";
import type { ByteRange } from "./key-hash.js";
import type { KeyHistory } from "./key-history.js";
import { KeyTable } from "./key-table.js";
import { KeyTree } from "./key-tree.js";
import type { Revision } from "./revision.js";
import { sortHistories } from "./sort-histories.js";

/** A range that excludes `end`. If `end` is undefined, the range includes all later keys. */
export interface KeyRange {
  readonly start: string;
  readonly end: string | undefined;
}

/**
 * Converts etcd's range_end. Without a range_end, the range contains only `key`. With "\0", it
 * contains all keys from `key` on.
 */
export function keyRange(key: string, rangeEnd: string): KeyRange {
  if (rangeEnd === "") return { start: key, end: `${key}\0` };
  return { start: key, end: rangeEnd === "\0" ? undefined : rangeEnd };
}

export function isSingleKey({ start, end }: KeyRange): boolean {
  return (
    end !== undefined &&
    end.length === start.length + 1 &&
    end.endsWith("\0") &&
    end.startsWith(start)
  );
}

export function contains({ start, end }: KeyRange, key: string): boolean {
  return key >= start && (end === undefined || key < end);
}

export function overlaps(a: KeyRange, b: KeyRange): boolean {
  return (b.end === undefined || a.start < b.end) && (a.end === undefined || b.start < a.end);
}

/** Subtracts the hidden keys from a range, and returns the remaining parts in order. */
export function subtractRange(range: KeyRange, hidden: KeyRange): readonly KeyRange[] {
  if (!overlaps(range, hidden)) return [range];
  const { start, end } = range;
  const isCut = hidden.end !== undefined && (end === undefined || hidden.end < end);
  return [
    ...(start < hidden.start ? [{ start, end: hidden.start }] : []),
    ...(isCut ? [{ start: hidden.end, end }] : []),
  ];
}

export class KeyIndex {
  #tree = new KeyTree();
  #table: KeyTable;
  /** The last lookup result, cached because a put looks up its key several times. */
  #last: KeyHistory | undefined;
  /** Keys that were loaded at startup and are not in the tree yet. */
  #restored: KeyHistory[] = [];
  #heapBytes = 0;

  constructor(hashSeed: number) {
    this.#table = new KeyTable(hashSeed);
  }

  get hashSeed(): number {
    return this.#table.seed;
  }

  /** Estimated space of all keys and their histories on the heap. */
  get heapBytes(): number {
    return this.#heapBytes;
  }

  get size(): number {
    return this.#tree.size;
  }

  get(key: string): KeyHistory | undefined {
    if (this.#last?.key === key) return this.#last;
    const found = this.#table.get(key);
    if (found) this.#last = found;
    return found;
  }

  /** Returns the key as text. If the index contains the key, its string is reused. */
  textOf(key: Uint8Array): string {
    const found = this.#table.find(key, { start: 0, end: key.length });
    if (found === undefined) return toBinaryString(key);
    this.#last = found;
    return found.key;
  }

  /** Adds a change of the key, and the key itself if it is new. */
  put(key: string, place: Revision): KeyHistory {
    const known = this.get(key);
    if (known) {
      if (known.isDeleted) this.#tree.adjustLiveCount(key, 1);
      const before = historyHeapBytes(known);
      known.put(place.main, place.sub);
      this.#heapBytes += historyHeapBytes(known) - before;
      return known;
    }
    const history = this.#table.add(key);
    history.put(place.main, place.sub);
    this.#heapBytes += historyHeapBytes(history);
    this.#tree.add(history);
    return history;
  }

  /** The key of `history` must exist. */
  markDeleted(history: KeyHistory, place: Revision): void {
    this.#tree.adjustLiveCount(history.key, -1);
    const before = historyHeapBytes(history);
    history.delete(place.main, place.sub);
    this.#heapBytes += historyHeapBytes(history) - before;
  }

  /** Removes the changes of a key before `position`. */
  dropBefore(history: KeyHistory, position: number): void {
    const before = historyHeapBytes(history);
    history.dropBefore(position);
    this.#heapBytes += historyHeapBytes(history) - before;
  }

  /** Removes a key without history. */
  remove(history: KeyHistory): void {
    this.#heapBytes -= historyHeapBytes(history);
    this.#tree.remove(history);
    this.#table.delete(history);
    this.#last = undefined;
  }

  // ── Opening ──────────────────────────────────────────────────────────────────────────────────

  /** Returns the history of a stored key. Histories are unsorted until `finishRestore`. */
  restore(bytes: Uint8Array, range: ByteRange): KeyHistory {
    const known = this.#table.find(bytes, range);
    if (known) return known;
    const history = this.#table.add(toBinaryString(bytes, range.start, range.end));
    this.#restored.push(history);
    return history;
  }

  finishRestore(): void {
    const restored = this.#restored;
    this.#restored = [];
    for (const history of restored) this.#heapBytes += historyHeapBytes(history);
    sortHistories(restored);
    this.#tree.fill(restored);
  }

  /** Takes over all keys of `other`, which must not be used afterwards. */
  replaceWith(other: KeyIndex): void {
    this.#tree = other.#tree;
    this.#table = other.#table;
    this.#heapBytes = other.#heapBytes;
    this.#last = undefined;
  }

  // ── Ranges ───────────────────────────────────────────────────────────────────────────────────

  /** Returns the number of existing keys in a range. */
  countLive({ start, end }: KeyRange): number {
    if (end !== undefined && end <= start) return 0;
    return this.#tree.countLiveBefore(end) - this.#tree.countLiveBefore(start);
  }

  /** Visits the keys in order. `visit` returns true to stop. It must not add or remove keys. */
  forEach(range: KeyRange, visit: (key: string, history: KeyHistory) => boolean | void): void {
    const { start, end } = range;
    if (isSingleKey(range)) {
      const history = this.get(start);
      if (history) visit(start, history);
      return;
    }
    this.#tree.forEachFrom(start, (history) => {
      if (end !== undefined && history.key >= end) return true;
      return visit(history.key, history) === true;
    });
  }
}
