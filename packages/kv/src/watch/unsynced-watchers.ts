/**
 * Watchers that lag behind, and how they catch up in steps of limited size. If the recent changes
 * in memory contain everything that a watcher needs, it is served in a cohort. The cohort that lags
 * furthest behind goes first, so that it reaches the others and the changes are read only once. For
 * older changes, a watcher of only a few keys reads the history of those keys by itself. Other
 * watchers read all changes in cohorts. A watcher with a full sink waits until the sink has room.
 */
import { isSingleKey, type KeyRange } from "../mvcc/key-range.ts";
import type { Change } from "../mvcc/change.ts";
import { entriesOfKeys, readChange } from "../mvcc/changes-of-keys.ts";
import type { IndexEntry } from "../mvcc/keys/index-entry.ts";
import type { MvccStore } from "../mvcc/mvcc-store.ts";
import { AFTER_ALL, type Revision } from "../mvcc/revision.ts";
import type { Steps, Wait } from "../mvcc/steps.ts";
import { changesFor, Cohort, type CohortServices } from "./cohort.ts";
import { encodeBlock } from "./event-block.ts";
import { bytesOf, type RecentChanges } from "./recent-changes.ts";
import { WaitingSteps } from "./waiting-steps.ts";
import { PREV_KV, type Watcher, type WatchSink } from "./watcher.ts";
import type { WatchLimits } from "./watch-limits.ts";

interface UnsyncedWatchersDependencies {
  readonly store: MvccStore;
  readonly recent: RecentChanges;
  readonly cohorts: CohortServices;
  readonly isTimeUp: () => boolean;
  readonly limits: WatchLimits;
  /** Called when the watcher has received everything up to the store's current revision. */
  readonly onCaughtUp: (watcher: Watcher) => void;
  /** Called when changes that the watcher still needs have been compacted. */
  readonly onCompacted: (watcher: Watcher, compactRevision: number) => void;
}

/** Changes that are complete up to the revision `to`. */
interface Slice<Item> {
  readonly items: readonly Item[];
  readonly to: number;
}

/** Maximum number of changes in a slice of a few keys. Each of them may keep another block alive. */
const ALONE_CHANGES_MAX = 256;

export class UnsyncedWatchers {
  readonly #dependencies: UnsyncedWatchersDependencies;
  /** Cohorts by position. None of them is processing a slice. */
  readonly #waiting = new Map<number, Cohort>();
  /** Cohorts that are processing a slice. */
  #busy: Cohort[] = [];
  /** Watchers that need older changes. Those with many keys move to a cohort when their turn comes. */
  readonly #alone = new Set<Watcher>();
  /** The slice of the first of them. */
  #aloneSlice: { readonly watcher: Watcher; readonly steps: WaitingSteps } | undefined;
  readonly #stalled = new Map<WatchSink, Set<Watcher>>();

  constructor(dependencies: UnsyncedWatchersDependencies) {
    this.#dependencies = dependencies;
  }

  get isEmpty(): boolean {
    return (
      this.#waiting.size === 0 &&
      this.#busy.length === 0 &&
      this.#alone.size === 0 &&
      this.#stalled.size === 0
    );
  }

  /** Adds a watcher that has no place yet. Its `from` decides where it goes. */
  place(watcher: Watcher): void {
    if (watcher.isCancelled) return;
    const { store, recent, onCaughtUp, onCompacted } = this.#dependencies;
    const { from } = watcher;
    if (from > store.revision) {
      onCaughtUp(watcher);
    } else if (from < store.compactRevision) {
      onCompacted(watcher, store.compactRevision);
    } else if (!recent.has(from)) {
      watcher.place = "alone";
      this.#alone.add(watcher);
    } else {
      this.#addToCohort(watcher);
    }
  }

  #addToCohort(watcher: Watcher): void {
    const { from } = watcher;
    let cohort = this.#waiting.get(from);
    if (!cohort) this.#waiting.set(from, (cohort = new Cohort(from, this.#dependencies.cohorts)));
    cohort.add(watcher);
  }

  addBusy(cohort: Cohort): void {
    this.#busy.push(cohort);
  }

  addWatchers(watchers: readonly Watcher[]): void {
    for (const watcher of watchers) this.place(watcher);
  }

  /** Stops a watcher at its `from` until its sink has room. */
  stall(watcher: Watcher): void {
    watcher.place = "stalled";
    const known = this.#stalled.get(watcher.sink);
    if (known) known.add(watcher);
    else this.#stalled.set(watcher.sink, new Set([watcher]));
  }

  /** Removes a watcher, which must currently be unsynced. */
  remove(watcher: Watcher): void {
    const { place, sink } = watcher;
    watcher.place = undefined;
    if (place === "alone") {
      this.#alone.delete(watcher);
      if (this.#aloneSlice?.watcher === watcher) this.#aloneSlice = undefined;
    } else if (place === "stalled") {
      const watchers = this.#stalled.get(sink);
      watchers?.delete(watcher);
      if (watchers?.size === 0) this.#stalled.delete(sink);
    } else if (place) {
      place.remove(watcher);
      if (place.size === 0) this.#removeCohort(place);
    }
  }

  /** Removes and returns all watchers except those that wait for their sinks. Their `from` is up to date. */
  removeAll(): Watcher[] {
    const cohorts = [...this.#busy, ...this.#waiting.values()];
    const watchers = [...this.#alone, ...cohorts.flatMap((cohort) => cohort.removeAll())];
    this.#busy = [];
    this.#waiting.clear();
    this.#alone.clear();
    this.#aloneSlice = undefined;
    return watchers;
  }

  /** Continues until the time is up. Returns true if any watcher made progress. */
  run(): boolean {
    let hasMoved = this.#resumeStalled();
    // The four kinds of work take turns, so that no kind can delay the others with a long history
    // or with many watchers.
    do {
      const moved = [
        this.#stepRecentCohort(),
        this.#stepSingleWatcher(),
        this.#stepOldCohort(),
        this.#stepApartCohort(),
      ];
      if (!moved.includes(true)) break;
      hasMoved = true;
    } while (!this.#dependencies.isTimeUp());
    return hasMoved;
  }

  /** Continues the watchers whose sinks have room again. Returns true if there were any. */
  #resumeStalled(): boolean {
    let hasMoved = false;
    for (const [sink, watchers] of this.#stalled) {
      if (sink.isFull) continue;
      this.#stalled.delete(sink);
      this.addWatchers([...watchers]);
      hasMoved = true;
    }
    return hasMoved;
  }

  // ── In cohorts ───────────────────────────────────────────────────────────────────────────────

  /**
   * Runs one step for the furthest-behind cohort that can still be served from the recent changes.
   */
  #stepRecentCohort(): boolean {
    const { recent, store, limits } = this.#dependencies;
    const { cohort, next } = this.#nextCohort((position) => recent.has(position));
    if (!cohort || cohort.isWaiting) return false;
    if (!cohort.isBusy) {
      this.#waiting.delete(cohort.position);
      beginRecentSlice(cohort, { recent, end: Math.min(store.revision, next - 1), limits });
    }
    this.#run(cohort);
    return true;
  }

  /** Like `#stepRecentCohort`, for cohorts that need older changes from the store. */
  #stepOldCohort(): boolean {
    const { recent, store } = this.#dependencies;
    const { cohort, next } = this.#nextCohort((position) => !recent.has(position));
    if (!cohort || cohort.isWaiting) return false;
    // A watcher that is about to join would otherwise need the same slice again.
    const [undecided] = this.#alone;
    if (!cohort.isBusy && undecided?.from === cohort.position) return false;
    // Single-key watchers joined this cohort while its position was still within the recent
    // changes. Now each of them continues alone.
    if (cohort.position < store.compactRevision || (!cohort.isBusy && cohort.hasSingleKeys)) {
      this.#removeCohort(cohort);
      this.addWatchers(cohort.removeAll());
      return true;
    }
    if (!cohort.isBusy) {
      this.#waiting.delete(cohort.position);
      const end = Math.min(recent.isEmpty ? store.revision : recent.first - 1, next - 1);
      cohort.begin((collect) => this.#readFromStore({ from: cohort.position, end }, collect));
    }
    this.#run(cohort);
    return true;
  }

  /** Runs only the oldest of these cohorts, because each needs memory for its whole response. */
  #stepApartCohort(): boolean {
    const cohort = this.#busy.find(({ isApart }) => isApart);
    if (!cohort || cohort.isWaiting) return false;
    this.#run(cohort);
    return true;
  }

  /**
   * Returns a matching cohort that is processing a slice, or else the matching cohort that is
   * furthest behind. `next` is the position of the following cohort.
   */
  #nextCohort(matches: (position: number) => boolean): {
    readonly cohort: Cohort | undefined;
    readonly next: number;
  } {
    let cohort = this.#busy.find(({ position, isApart }) => !isApart && matches(position));
    let next = Number.POSITIVE_INFINITY;
    if (cohort) return { cohort, next };
    for (const [position, other] of this.#waiting) {
      if (cohort && position > cohort.position) {
        next = Math.min(next, position);
      } else if (matches(position)) {
        if (cohort) next = cohort.position;
        cohort = other;
      }
    }
    return { cohort, next };
  }

  *#readFromStore(
    { from, end }: { readonly from: number; readonly end: number },
    collect: (changes: readonly Change[]) => void,
  ): Steps<number, Wait> {
    const { store, limits } = this.#dependencies;
    const last = Math.min(end, from + limits.sliceRevisions - 1);
    let main = from;
    for (let bytes = 0; main <= last && bytes < limits.sliceBytes; main++) {
      for (let sub: number | undefined = 0; sub !== undefined;) {
        const start: Revision = { main, sub };
        const { changes, next } = yield* store.reads.read(
          () => store.changesAt(start, limits.sliceBytes),
          () => store.log.wantFrom(start, limits.sliceBytes),
        );
        collect(changes);
        bytes += bytesOf(changes);
        sub = next;
        yield changes.length;
      }
    }
    return main - 1;
  }

  #run(cohort: Cohort): void {
    const { store, isTimeUp } = this.#dependencies;
    if (!this.#busy.includes(cohort)) this.#busy.push(cohort);
    const isDone = cohort.run(isTimeUp);
    if (isDone || cohort.size === 0) this.#busy = this.#busy.filter((other) => other !== cohort);
    if (!isDone || cohort.size === 0) return;
    const other = this.#waiting.get(cohort.position);
    if (cohort.position > store.revision) this.addWatchers(cohort.removeAll());
    else if (other) this.#merge(cohort, other);
    else this.#waiting.set(cohort.position, cohort);
  }

  /** Merges two cohorts at the same position. */
  #merge(a: Cohort, b: Cohort): void {
    const [small, large] = a.size < b.size ? [a, b] : [b, a];
    for (const watcher of small.removeAll()) large.add(watcher);
    this.#waiting.set(large.position, large);
  }

  #removeCohort(cohort: Cohort): void {
    this.#busy = this.#busy.filter((other) => other !== cohort);
    if (this.#waiting.get(cohort.position) === cohort) this.#waiting.delete(cohort.position);
  }

  // ── Alone ────────────────────────────────────────────────────────────────────────────────────

  /** Continues one slice of the history for the first waiting watcher. */
  #stepSingleWatcher(): boolean {
    const { store, isTimeUp } = this.#dependencies;
    const [watcher] = this.#alone;
    if (!watcher) return false;
    if (watcher.from < store.compactRevision) {
      this.remove(watcher);
      this.place(watcher);
      return true;
    }
    this.#aloneSlice ??= {
      watcher,
      steps: new WaitingSteps(this.#serveAlone(watcher), store.reads),
    };
    const { steps } = this.#aloneSlice;
    if (steps.isWaiting) return false;
    steps.run(() => isTimeUp() || watcher.isCancelled);
    return true;
  }

  /** Ends by giving the watcher its next place. */
  *#serveAlone(watcher: Watcher): Steps<void, Wait> {
    const { store, cohorts, limits } = this.#dependencies;
    const entries = yield* store.reads.read(() => this.#listEntries(watcher));
    if (!entries) {
      this.remove(watcher);
      return this.#addToCohort(watcher);
    }
    const { items, to } = yield* this.#readChanges(entries);
    const changes = changesFor(items, watcher);
    const hasPrevious = (watcher.variant & PREV_KV) !== 0;
    for (let first = 0; first < changes.length;) {
      const options = { first, to, hasPrevious, bytesMax: limits.sliceBytes };
      const block = yield* encodeBlock(store, changes, options);
      if (!cohorts.offer(watcher, block)) {
        this.remove(watcher);
        return this.stall(watcher);
      }
      watcher.from = block.revision + 1;
      first += block.changes.length;
    }
    watcher.from = to + 1;
    this.remove(watcher);
    this.place(watcher);
  }

  /** Returns the index's entries for the watcher's next changes, or undefined if its range has many keys. */
  #listEntries({ range, from }: Watcher): Slice<IndexEntry> | undefined {
    const { store } = this.#dependencies;
    if (!this.#hasFewKeys(range)) return undefined;
    const items: IndexEntry[] = [];
    for (const entry of entriesOfKeys(store.index, range, from)) {
      if (entry.main > store.revision) break; // The transaction has not ended yet.
      if (items.length >= ALONE_CHANGES_MAX && entry.main !== items.at(-1)?.main) {
        return { items, to: entry.main - 1 };
      }
      items.push(entry);
    }
    return { items, to: store.revision };
  }

  #hasFewKeys(range: KeyRange): boolean {
    if (isSingleKey(range)) return true;
    const { store, limits } = this.#dependencies;
    let count = 0;
    store.index.forEach(range, AFTER_ALL, () => ++count > limits.aloneKeys);
    return count <= limits.aloneKeys;
  }

  /** Reads whole revisions, up to the size of a slice. */
  *#readChanges({ items: entries, to }: Slice<IndexEntry>): Steps<Slice<Change>, Wait> {
    const { store, limits } = this.#dependencies;
    const want = (at: number): void => store.log.want(entries[at] as IndexEntry); // In range.
    const items: Change[] = [];
    let bytes = 0;
    for (const [at, entry] of entries.entries()) {
      const isFull = bytes >= limits.sliceBytes;
      if (isFull && entry.main !== items.at(-1)?.revision) return { items, to: entry.main - 1 };
      yield store.reads.readAheadFrom(at, entries.length, want) ?? 1;
      const change = readChange(store.log, entry);
      items.push(change);
      bytes += change.bytes.length;
    }
    return { items, to };
  }
}

/** Begins a slice with the recent changes from the cohort's position on, at most up to revision `end`. */
export function beginRecentSlice(
  cohort: Cohort,
  options: {
    readonly recent: RecentChanges;
    readonly end: number;
    readonly limits: WatchLimits;
  },
): void {
  const { recent, end, limits } = options;
  const transactions: (readonly Change[])[] = [];
  let to = cohort.position - 1;
  let bytes = 0;
  while (to < end && bytes < limits.sliceBytes && transactions.length < limits.sliceRevisions) {
    const changes = recent.at(++to);
    transactions.push(changes);
    bytes += bytesOf(changes);
  }
  cohort.begin(function* (collect) {
    for (const changes of transactions) {
      collect(changes);
      yield changes.length;
    }
    return to;
  });
}
