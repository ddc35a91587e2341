/**
 * Watchers that lag behind, and how they catch up in steps of limited size. If the recent changes
 * in memory contain everything that a watcher needs, it is served in a cohort. The cohort that lags
 * furthest behind goes first, so that it reaches the others and the changes are read only once. For
 * older changes, a watcher of only a few keys reads the history of those keys by itself. Other
 * watchers read all changes in cohorts. A watcher with a full sink waits until the sink has room.
 */
import { isSingleKey, type KeyRange } from "../mvcc/key-range.js";
import { type Change, changeType } from "../mvcc/change.js";
import { changesOfKeys, entriesOfKeys } from "../mvcc/changes-of-keys.js";
import type { MvccStore } from "../mvcc/mvcc-store.js";
import { ReadGate } from "../mvcc/read-gate.js";
import { AFTER_ALL } from "../mvcc/revision.js";
import { changesFor, Cohort, type CohortServices } from "./cohort.js";
import { EventBlock } from "./event-block.js";
import { bytesOf, type RecentChanges } from "./recent-changes.js";
import { PREV_KV, type Watcher, type WatchSink } from "./watcher.js";
import type { WatchLimits } from "./watch-limits.js";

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

/** Number of revisions that are read from the store between two checks of the time. */
const REVISIONS_A_LOOK = 8;
/** The blocks that are read for one slice of a few keys. Each change may be in another block. */
const SLICE_READ_BYTES = 1024 * 1024;

export class UnsyncedWatchers {
  readonly #dependencies: UnsyncedWatchersDependencies;
  /** Cohorts by position. None of them is processing a slice. */
  readonly #waiting = new Map<number, Cohort>();
  /** Cohorts that are processing a slice. */
  #busy: Cohort[] = [];
  readonly #alone = new Set<Watcher>();
  readonly #stalled = new Map<WatchSink, Set<Watcher>>();
  readonly #cohortGate: ReadGate;
  readonly #aloneGate: ReadGate;

  constructor(dependencies: UnsyncedWatchersDependencies) {
    this.#dependencies = dependencies;
    this.#cohortGate = new ReadGate(dependencies.store.reads);
    this.#aloneGate = new ReadGate(dependencies.store.reads);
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
    const { store, recent, cohorts, onCaughtUp, onCompacted } = this.#dependencies;
    const { from } = watcher;
    if (from > store.revision) {
      onCaughtUp(watcher);
    } else if (from < store.compactRevision) {
      onCompacted(watcher, store.compactRevision);
    } else if (!recent.has(from) && this.#hasFewKeys(watcher.range)) {
      watcher.place = "alone";
      this.#alone.add(watcher);
    } else {
      let cohort = this.#waiting.get(from);
      if (!cohort) this.#waiting.set(from, (cohort = new Cohort(from, cohorts)));
      cohort.add(watcher);
    }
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
    return watchers;
  }

  /** Continues until the time is up. Returns true if any watcher made progress. */
  run(): boolean {
    let hasMoved = this.#resumeStalled();
    // The three kinds of work take turns, so that no kind can delay the others with a long history
    // or with many watchers.
    do {
      const moved = [this.#stepRecentCohort(), this.#stepSingleWatcher(), this.#stepOldCohort()];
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

  #hasFewKeys(range: KeyRange): boolean {
    if (isSingleKey(range)) return true;
    const { store, limits } = this.#dependencies;
    if (!store.phase.is("idle")) return false;
    let count = 0;
    store.index.forEach(range, AFTER_ALL, () => ++count > limits.aloneKeys);
    return count <= limits.aloneKeys;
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
    const { recent, store, limits } = this.#dependencies;
    const { cohort, next } = this.#nextCohort((position) => !recent.has(position));
    if (!cohort || cohort.isWaiting) return false;
    if (cohort.isPreparing && cohort.position < store.compactRevision) {
      this.#removeCohort(cohort);
      this.addWatchers(cohort.removeAll());
      return true;
    }
    if (!cohort.isBusy) {
      const from = { main: cohort.position, sub: 0 };
      if (!this.#cohortGate.tryPass(() => store.log.wantFrom(from, limits.sliceBytes)))
        return false;
      this.#waiting.delete(cohort.position);
      // Single-key watchers joined this cohort while its position was still within the recent
      // changes. Now each of them continues alone.
      if (cohort.position < store.compactRevision || cohort.hasSingleKeys) {
        this.addWatchers(cohort.removeAll());
        return true;
      }
      const end = recent.isEmpty ? store.revision : recent.first - 1;
      this.#beginSliceFromStore(cohort, Math.min(end, next - 1));
    }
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
    let cohort = this.#busy.find(({ position }) => matches(position));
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

  #beginSliceFromStore(cohort: Cohort, end: number): void {
    const { store, limits, isTimeUp } = this.#dependencies;
    const transactions: (readonly Change[])[] = [];
    let to = cohort.position - 1;
    let bytes = 0;
    while (to < end && bytes < limits.sliceBytes && transactions.length < limits.sliceRevisions) {
      const { changes, next } = store.changesAt(to + 1);
      // A large revision gets a slice of its own, and is read in parts.
      if (next !== undefined && transactions.length > 0) break;
      to++;
      if (next !== undefined) return cohort.begin(readInParts(store, to), to);
      transactions.push(changes);
      bytes += bytesOf(changes);
      if (transactions.length % REVISIONS_A_LOOK === 0 && isTimeUp()) break;
    }
    cohort.begin(transactions, to);
  }

  #run(cohort: Cohort): void {
    const { store, isTimeUp } = this.#dependencies;
    const isDone = cohort.run(isTimeUp);
    this.#busy = this.#busy.filter((other) => other !== cohort);
    if (cohort.size === 0) return;
    if (!isDone) {
      this.#busy.push(cohort);
      return;
    }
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

  /** Reads one slice of the history for the first waiting watcher. */
  #stepSingleWatcher(): boolean {
    const [watcher] = this.#alone;
    if (!watcher || !this.#aloneGate.tryPass(() => this.#lookUpSlice(watcher))) return false;
    this.#alone.delete(watcher);
    watcher.place = undefined;
    const { store, cohorts } = this.#dependencies;
    const { range, from, variant } = watcher;
    if (from < store.compactRevision) {
      this.place(watcher);
      return true;
    }
    const { slice, to } = this.#sliceOf(range, from);
    const changes = changesFor(slice, watcher);
    if (changes.length > 0) {
      const previous = (variant & PREV_KV) === 0 ? {} : { previous: cohorts.previous };
      if (!cohorts.offer(watcher, new EventBlock(changes, { revision: to, ...previous }))) {
        this.stall(watcher);
        return true;
      }
    }
    watcher.from = to + 1;
    this.place(watcher);
    return true;
  }

  /** The dry run of `#sliceOf`. That reads one change after the end of the slice. */
  #lookUpSlice({ range, from, variant }: Watcher): void {
    const { store, limits } = this.#dependencies;
    let count = 0;
    for (const entry of entriesOfKeys(store.index, range, from)) {
      const isLast =
        count++ === limits.sliceRevisions || store.reads.wantedBytes > 2 * SLICE_READ_BYTES;
      store.log.want(entry);
      if (isLast) return;
      if ((variant & PREV_KV) === 0) continue;
      store.lookUpPrevious({
        key: entry.key,
        revision: entry.main,
        type: changeType(entry.version),
      });
    }
  }

  /** Returns the next changes of a few keys. They are complete up to revision `to`. */
  #sliceOf(range: KeyRange, from: number): { readonly slice: Change[]; readonly to: number } {
    const { store, limits } = this.#dependencies;
    const slice: Change[] = [];
    const readBytesMax = store.log.readBytes + SLICE_READ_BYTES;
    let bytes = 0;
    for (const change of changesOfKeys(store, range, from)) {
      const { revision } = change;
      if (revision > store.revision) break; // The transaction has not ended yet.
      const isPastDryRun =
        slice.length >= limits.sliceRevisions || store.log.readBytes > readBytesMax;
      const isFull = bytes >= limits.sliceBytes || (store.reads.isSlow && isPastDryRun);
      if (isFull && slice.length > 0 && revision !== slice.at(-1)?.revision)
        return { slice, to: revision - 1 };
      slice.push(change);
      bytes += bytesOf([change]);
    }
    return { slice, to: store.revision };
  }
}

function* readInParts(store: MvccStore, revision: number): Generator<readonly Change[]> {
  for (let sub: number | undefined = 0; sub !== undefined;) {
    const { changes, next } = store.changesAt(revision, sub);
    yield changes;
    sub = next;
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
  cohort.begin(transactions, to);
}
