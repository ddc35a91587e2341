/** The entries of the key index. They are sorted by key, and then by revision. */
import { compareRevisions, type Revision } from "../revision.ts";

/** One change of a key. It holds everything about the version except its value. */
export interface IndexEntry extends EntryFields {
  readonly key: string;
}

export interface EntryFields extends Revision {
  /** The revision that created the key. 0 for a deletion. */
  readonly created: number;
  /** 0 for a deletion. */
  readonly version: number;
  readonly lease: bigint;
  /** Whether the key existed before this entry. The index counts keys with it. */
  readonly existedBefore: boolean;
}

/** Existing keys, and the sum of their lengths. */
export interface KeyTotals {
  keys: number;
  keyBytes: number;
}

/** A position among the entries of one source. The source must not change during its use. */
export interface EntryCursor {
  /** Undefined before the first `seekAfter`, and at the end. */
  readonly entry: IndexEntry | undefined;
  next(): void;
  /**
   * Moves to the first entry after this key and revision. Returns the entry before that position if
   * it belongs to the key.
   */
  seekAfter(key: string, upTo: Revision): IndexEntry | undefined;
  /** Moves from the first entry of `key` to the next key. Returns the key's last entry up to a revision. */
  passKey(key: string, upTo: Revision): IndexEntry | undefined;
}

/** All changes of a period. The periods of the sources do not overlap. */
export interface EntrySource {
  readonly firstRevision: number;
  readonly lastRevision: number;
  /** Returns the key's last entry up to a revision. `hash` is the key's hash. */
  find(key: string, upTo: Revision, hash: number): IndexEntry | undefined;
  openCursor(): EntryCursor;
  /** Adds the effect of all entries from the key `start` up to the key `end`. */
  addTotals(totals: KeyTotals, start: string, end: string | undefined): void;
}

/** Returns 1 if the entry creates its key, -1 if it deletes the key, and otherwise 0. */
export function keyCountChange({ version, existedBefore }: EntryFields): number {
  return (version === 0 ? 0 : 1) - (existedBefore ? 1 : 0);
}

export function isEntryBefore(a: IndexEntry, b: IndexEntry): boolean {
  return a.key === b.key ? compareRevisions(a, b) < 0 : a.key < b.key;
}
