/**
 * All changes of all keys, sorted by key and revision. Recent changes are in memory. Older ones are
 * in runs on disk, which are read through a cache (docs/design/storage.md).
 *
 *     add ─▶ recent keys ──checkpoint──▶ new run ──merges──▶ larger runs
 *
 * I1 each source holds the changes of one period, and the periods do not overlap. So the newest
 *    source that knows a key has its latest change.
 * I2 a lookup is right for every revision from the cleaned one on. Merges drop older entries.
 */
import type { IndexFiles } from "../backend.ts";
import { isSingleKey, type KeyRange } from "../key-range.ts";
import { AFTER_ALL, BEFORE_ALL, endOf, type Revision } from "../revision.ts";
import type { StoreLimits } from "../store-limits.ts";
import { CursorQueue } from "./cursor-queue.ts";
import type { EntrySource, IndexEntry, KeyTotals } from "./index-entry.ts";
import { hashOfText } from "./key-hash.ts";
import { RecentKeys } from "./recent-keys.ts";
import { RunSet } from "./run-set.ts";

/** Gets a key and its last change, which is undefined if the key came later. Returns true to stop. */
export type KeyVisitor = (key: string, entry: IndexEntry | undefined) => boolean | void;

/** A checkpoint is also due if the recent keys are this long together. */
const RECENT_KEY_BYTES_MAX = 2 * 1024 * 1024;

export class KeyIndex {
  readonly runSet: RunSet;
  readonly #limits: StoreLimits;
  #recent = new RecentKeys();
  /** The last lookup in the runs, because a request often asks for the same key several times. */
  #lastKey: string | undefined;
  #lastEntry: IndexEntry | undefined;

  /** `sibling` is another index in the same files. */
  constructor(files: IndexFiles, limits: StoreLimits, sibling?: KeyIndex) {
    this.runSet = new RunSet(files, limits, sibling?.runSet);
    this.#limits = limits;
  }

  // ── Writing ──────────────────────────────────────────────────────────────────────────────────

  /** The entry must be later than all others. */
  add(entry: IndexEntry): void {
    this.#recent.add(entry);
  }

  /** The recent changes, as a share of what one checkpoint should write. */
  get recentShare(): number {
    const { size, keyBytes } = this.#recent;
    return Math.max(size / this.#limits.recentChangesMax, keyBytes / RECENT_KEY_BYTES_MAX);
  }

  /** Moves the recent changes into a run. */
  checkpoint(): void {
    this.runSet.add(this.#recent);
    this.#recent = new RecentKeys();
    this.#lastKey = undefined;
  }

  // ── Single keys ──────────────────────────────────────────────────────────────────────────────

  /** Returns the key's last change up to a revision. The change may be a deletion. */
  find(key: string, upTo: Revision = AFTER_ALL): IndexEntry | undefined {
    const recent = this.#recent.find(key, upTo);
    if (recent) return recent;
    if (upTo.main < this.#recent.firstRevision - 1 || upTo.sub !== Infinity) {
      return this.#findInRuns(key, upTo);
    }
    if (key !== this.#lastKey) {
      this.#lastEntry = this.#findInRuns(key, AFTER_ALL);
      this.#lastKey = key;
    }
    const latest = this.#lastEntry;
    return !latest || latest.main <= upTo.main ? latest : this.#findInRuns(key, upTo);
  }

  /** Like `find`, but returns undefined if the key did not exist then. */
  findExisting(key: string, upTo: Revision = AFTER_ALL): IndexEntry | undefined {
    const entry = this.find(key, upTo);
    return entry?.version === 0 ? undefined : entry;
  }

  #findInRuns(key: string, upTo: Revision): IndexEntry | undefined {
    const { runs } = this.runSet;
    if (runs.length === 0) return undefined;
    const hash = hashOfText(key);
    for (let i = runs.length - 1; i >= 0; i--) {
      const run = runs[i] as EntrySource; // The index is in range.
      const entry = run.firstRevision <= upTo.main ? run.find(key, upTo, hash) : undefined;
      if (entry) return entry;
    }
    return undefined;
  }

  /** Returns the first change of a key in one revision. */
  firstChangeIn(key: string, main: number): IndexEntry | undefined {
    let first: IndexEntry | undefined;
    for (let entry = this.find(key, endOf(main)); entry?.main === main;) {
      first = entry;
      entry = entry.sub > 0 ? this.find(key, { main, sub: entry.sub - 1 }) : undefined;
    }
    return first;
  }

  /** Yields the key's changes after a revision, in order. The index must not change meanwhile. */
  *changesAfter(key: string, after: Revision): Generator<IndexEntry, undefined> {
    for (const source of this.#sources()) {
      if (source.lastRevision < after.main) continue;
      if (!source.find(key, AFTER_ALL, hashOfText(key))) continue;
      const cursor = source.openCursor();
      for (cursor.seekAfter(key, after); cursor.entry?.key === key; cursor.next()) {
        yield cursor.entry;
      }
    }
    return undefined;
  }

  // ── Ranges ───────────────────────────────────────────────────────────────────────────────────

  /** Returns the number of existing keys in a range. Counting all keys reads nothing from the disk. */
  countLive(range: KeyRange): number {
    return this.totalsOf(range).keys;
  }

  totalsOf(range: KeyRange): KeyTotals {
    const { start, end } = range;
    const totals = { keys: 0, keyBytes: 0 };
    if (end !== undefined && end <= start) return totals;
    if (!isSingleKey(range)) {
      for (const source of this.#sources()) source.addTotals(totals, start, end);
      return totals;
    }
    return this.findExisting(start) ? { keys: 1, keyBytes: start.length } : totals;
  }

  /**
   * Visits the keys of a range in order, including deleted keys that the index still holds. `visit`
   * must not change the index.
   */
  forEach(range: KeyRange, upTo: Revision, visit: KeyVisitor): void {
    const { start, end } = range;
    if (isSingleKey(range)) {
      const entry = this.find(start, upTo);
      if (entry) visit(start, entry);
      return;
    }
    const sources = this.#sources().filter(({ firstRevision }) => firstRevision <= upTo.main);
    const cursors = sources.map((source) => source.openCursor());
    for (const cursor of cursors) cursor.seekAfter(start, BEFORE_ALL);
    const queue = new CursorQueue(cursors);
    for (let key = queue.first?.entry?.key; key !== undefined; key = queue.first?.entry?.key) {
      if (end !== undefined && key >= end) return;
      let found: IndexEntry | undefined;
      // The cursors of one key come in the order of their periods.
      for (let cursor = queue.first; cursor?.entry?.key === key; cursor = queue.first) {
        found = cursor.passKey(key, upTo) ?? found;
        queue.reorder();
      }
      if (visit(key, found) === true) return;
    }
  }

  /**
   * The dry run of a walk over a whole range, for its first key. If that has to wait, the next leaves of
   * all runs are fetched with it. Each wait costs a new search in all runs.
   */
  lookUpStart(range: KeyRange, upTo: Revision): void {
    const { runs, pages } = this.runSet;
    pages.reads.continueAfter(() => this.forEach(range, upTo, () => true));
    if (isSingleKey(range) || !pages.reads.shouldLookFurther) return;
    for (const run of runs) pages.reads.continueAfter(() => run.wantLeaves(range));
  }

  /** From the oldest. */
  #sources(): readonly EntrySource[] {
    return [...this.runSet.runs, this.#recent];
  }
}
