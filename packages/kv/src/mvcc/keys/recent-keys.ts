/**
 * The changes that are not in a run yet. A map finds single keys. The keys are sorted only when a
 * range or a new run needs their order.
 */
import { compareRevisions, type Revision } from "../revision.ts";
import {
  type EntryCursor,
  type EntrySource,
  type IndexEntry,
  keyCountChange,
  type KeyTotals,
} from "./index-entry.ts";
import { hashOfText } from "./key-hash.ts";

/** The entries of one key, from the oldest. It is never empty. */
type History = IndexEntry[];

/** Up to this many new keys are inserted one by one. More are sorted together with the others. */
const INSERTED_KEYS_MAX = 512;

export class RecentKeys implements EntrySource {
  /** A map of strings would hash each key a second time, and read other keys in each search. */
  readonly #byHash = new Map<number, History>();
  /** The keys whose hash belongs to another key. */
  readonly #collided = new Map<string, History>();
  #sorted: History[] = [];
  #unsorted: History[] = [];
  readonly #totals: KeyTotals = { keys: 0, keyBytes: 0 };
  firstRevision: number = Infinity;
  lastRevision = 0;
  /** Number of entries. */
  size = 0;
  /** The sum of the lengths of the entries' keys. */
  keyBytes = 0;

  /** The entry must be later than all others. */
  add(entry: IndexEntry): void {
    const { key, main } = entry;
    const hash = hashOfText(key);
    const known = this.#historyOf(key, hash);
    if (known) known.push(entry);
    else {
      const history = [entry];
      if (this.#byHash.has(hash)) this.#collided.set(key, history);
      else this.#byHash.set(hash, history);
      this.#unsorted.push(history);
    }
    if (this.size++ === 0) this.firstRevision = main;
    this.lastRevision = main;
    this.keyBytes += key.length;
    const change = keyCountChange(entry);
    this.#totals.keys += change;
    this.#totals.keyBytes += change * key.length;
  }

  find(key: string, upTo: Revision): IndexEntry | undefined {
    const history = this.#historyOf(key, hashOfText(key));
    if (!history) return undefined;
    const count = countUpTo(history, upTo);
    return count === 0 ? undefined : history[count - 1];
  }

  #historyOf(key: string, hash: number): History | undefined {
    const history = this.#byHash.get(hash);
    return !history || keyOf(history) === key ? history : this.#collided.get(key);
  }

  openCursor(): EntryCursor {
    return new RecentCursor(this.#sort());
  }

  addTotals(totals: KeyTotals, start: string, end: string | undefined): void {
    if (start === "" && end === undefined) {
      totals.keys += this.#totals.keys;
      totals.keyBytes += this.#totals.keyBytes;
      return;
    }
    const sorted = this.#sort();
    const to = end === undefined ? sorted.length : lowerBound(sorted, end);
    for (let i = lowerBound(sorted, start); i < to; i++) {
      const history = sorted[i] as History; // The index is in range.
      const { key, existedBefore } = history[0] as IndexEntry; // A history is never empty.
      const { version } = history[history.length - 1] as IndexEntry;
      const change = (version === 0 ? 0 : 1) - (existedBefore ? 1 : 0);
      totals.keys += change;
      totals.keyBytes += change * key.length;
    }
  }

  #sort(): readonly History[] {
    if (this.#unsorted.length === 0) return this.#sorted;
    if (this.#unsorted.length > INSERTED_KEYS_MAX) {
      // Without a comparing function, V8 sorts strings much faster.
      const keys = this.#sorted.concat(this.#unsorted).map(keyOf).toSorted();
      this.#sorted = keys.map((key) => this.#historyOf(key, hashOfText(key)) as History); // Our own keys.
    } else {
      for (const history of this.#unsorted) {
        this.#sorted.splice(lowerBound(this.#sorted, keyOf(history)), 0, history);
      }
    }
    this.#unsorted = [];
    return this.#sorted;
  }
}

class RecentCursor implements EntryCursor {
  readonly #sorted: readonly History[];
  #keyAt = 0;
  #entryAt = 0;
  entry: IndexEntry | undefined;

  constructor(sorted: readonly History[]) {
    this.#sorted = sorted;
  }

  next(): void {
    this.#moveTo(this.#keyAt, this.#entryAt + 1);
  }

  seekAfter(key: string, upTo: Revision): IndexEntry | undefined {
    const keyAt = lowerBound(this.#sorted, key);
    const history = this.#sorted[keyAt];
    const count = history && keyOf(history) === key ? countUpTo(history, upTo) : 0;
    this.#moveTo(keyAt, count);
    return count === 0 ? undefined : history?.[count - 1];
  }

  passKey(_key: string, upTo: Revision): IndexEntry | undefined {
    const history = this.#sorted[this.#keyAt] as History; // The cursor is at a key.
    this.#moveTo(this.#keyAt + 1, 0);
    const count = countUpTo(history, upTo);
    return count === 0 ? undefined : history[count - 1];
  }

  #moveTo(keyAt: number, entryAt: number): void {
    const isAfterKey = entryAt === this.#sorted[keyAt]?.length;
    this.#keyAt = isAfterKey ? keyAt + 1 : keyAt;
    this.#entryAt = isAfterKey ? 0 : entryAt;
    this.entry = this.#sorted[this.#keyAt]?.[this.#entryAt];
  }
}

function keyOf(history: History): string {
  return (history[0] as IndexEntry).key; // A history is never empty.
}

/** Returns the number of entries at or before a revision. */
function countUpTo(history: History, upTo: Revision): number {
  let low = 0;
  let high = history.length;
  // The latest entry is nearly always the answer. All indexes here are in range.
  if (compareRevisions(history[high - 1] as IndexEntry, upTo) <= 0) return high;
  while (low < high) {
    const middle = (low + high) >> 1;
    if (compareRevisions(history[middle] as IndexEntry, upTo) <= 0) low = middle + 1;
    else high = middle;
  }
  return low;
}

/** Returns the position of the first history whose key is not less than `key`. */
function lowerBound(sorted: readonly History[], key: string): number {
  let low = 0;
  let high = sorted.length;
  while (low < high) {
    const middle = (low + high) >> 1;
    if (keyOf(sorted[middle] as History) < key) low = middle + 1; // The index is in range.
    else high = middle;
  }
  return low;
}
