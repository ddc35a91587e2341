/**
 * Delivers events to watchers. Transactions are recorded when they are applied, and flushed once
 * per batch. Watchers that have received everything so far (the head cohort) get the new events,
 * with several transactions in one response. Watchers that lag behind catch up in steps of limited
 * size (`UnsyncedWatchers`). Nothing is queued for a watcher whose sink is full, because the store has the
 * history.
 *
 *     create ──start <= revision──▶ behind: older history ──▶ recent changes ──caught up──▶ head
 *        │                             ▲                                                     │
 *        └──start > revision──▶ head   └──room again── stalled ◀──────────sink full──────────┘
 *
 * W1 a watcher gets each event of its range from its start on exactly once and in order (Ordered,
 *    Unique, Reliable), and all events of a revision together (Atomic).
 * W2 no event below a watcher's startRevision is delivered, even if that revision lies in the
 *    future (etcd issue 20221).
 * W3 progress is reported only for events that were offered and accepted before.
 */
import type { Clock } from "@sagong/base";
import type { Change } from "../mvcc/change.ts";
import type { MvccStore } from "../mvcc/mvcc-store.ts";
import { beginRecentSlice, UnsyncedWatchers } from "./unsynced-watchers.ts";
import { Cohort, type CohortServices } from "./cohort.ts";
import type { EventBlock } from "./event-block.ts";
import { RecentChanges } from "./recent-changes.ts";
import type { Watcher, WatchSink } from "./watcher.ts";
import { DEFAULT_WATCH_LIMITS, type WatchLimits } from "./watch-limits.ts";

export interface WatchableStoreOptions {
  /** Shapes the tree of watched ranges. Clients must not know it. Default: 0. */
  readonly seed?: number | undefined;
  readonly clock: Pick<Clock, "monotonicMs">;
  readonly limits?: WatchLimits;
}

/**
 * Maximum number of offers before the accepted events are sent. Sending also counts towards the
 * turn's time limit.
 */
const OFFERS_A_FLUSH = 1_024;

export class WatchableStore {
  readonly #store: MvccStore;
  readonly #clock: Pick<Clock, "monotonicMs">;
  readonly #limits: WatchLimits;
  readonly #recent: RecentChanges;
  /** Watchers that have received everything that was flushed. */
  readonly #head: Cohort;
  readonly #unsynced: UnsyncedWatchers;
  #unflushedBytes = 0;
  /** Sinks that have accepted events since they were last flushed. */
  #offered = new Set<WatchSink>();
  #lastOffered: WatchSink | undefined;
  #onSynced: (() => void)[] = [];
  #turnEndMs = 0;
  #offers = 0;
  readonly #isTimeUp = (): boolean => {
    if (this.#offers >= OFFERS_A_FLUSH) this.#flushSinks();
    return this.#clock.monotonicMs() >= this.#turnEndMs;
  };

  constructor(
    store: MvccStore,
    { clock, seed = 0, limits = DEFAULT_WATCH_LIMITS }: WatchableStoreOptions,
  ) {
    this.#store = store;
    this.#clock = clock;
    this.#limits = limits;
    this.#recent = new RecentChanges(limits.recentBytes);
    const cohorts: CohortServices = {
      seed,
      store,
      sliceBytes: limits.sliceBytes,
      offer: (watcher, block) => this.#offer(watcher, block),
      onRefused: (watcher) => this.#unsynced.stall(watcher),
      onSetApart: (cohort) => this.#unsynced.addBusy(cohort),
    };
    this.#head = new Cohort(0, cohorts);
    this.#unsynced = new UnsyncedWatchers({
      store,
      recent: this.#recent,
      cohorts,
      isTimeUp: this.#isTimeUp,
      limits,
      onCaughtUp: (watcher) => this.#addToHeadCohort(watcher),
      onCompacted: (watcher, compactRevision) => {
        watcher.isCancelled = true;
        watcher.sink.onCompacted(watcher, compactRevision);
        this.#offered.add(watcher.sink);
      },
    });
  }

  /** Whether `syncWatchers` has work to do, now or as soon as a sink has room. */
  get hasUnsynced(): boolean {
    return !this.#unsynced.isEmpty || !this.#isHeadSynced();
  }

  create(watcher: Watcher): void {
    if (watcher.from <= 0) watcher.from = this.#store.revision + 1;
    this.#unsynced.place(watcher);
    this.#flushSinks();
  }

  cancel(watcher: Watcher): void {
    watcher.isCancelled = true;
    if (watcher.place === this.#head) this.#head.remove(watcher);
    else this.#unsynced.remove(watcher);
  }

  /** Whether the watcher has received everything up to the store's revision. */
  isSynced(watcher: Watcher): boolean {
    return watcher.place === this.#head && this.#isHeadSynced();
  }

  /** Whether the watcher has received everything except the events that are being delivered. See `whenSynced`. */
  isNearlySynced(watcher: Watcher): boolean {
    return watcher.place === this.#head;
  }

  /** Calls `callback` once, when all applied changes have been offered to the watchers in the head cohort. */
  whenSynced(callback: () => void): void {
    if (this.#isHeadSynced()) callback();
    else this.#onSynced.push(callback);
  }

  /**
   * Records the changes of a transaction immediately after it was applied. An empty list means that
   * watchers must read them from the store.
   */
  notify(changes: readonly Change[], revision: number): void {
    if (this.#head.size === 0 && this.#unsynced.isEmpty) {
      // Without watchers, changes are not kept, because that would noticeably increase the garbage
      // collection for every write.
      if (!this.#recent.isEmpty) this.#recent.clear();
      return;
    }
    if (changes.length === 0) return this.#recent.clear();
    this.#unflushedBytes += this.#recent.append(changes, revision);
    if (this.#unflushedBytes >= this.#limits.sliceBytes) this.flush();
  }

  /** Called after a batch of transactions. Offers the changes to the watchers, as far as the time allows. */
  flush(): void {
    this.#unflushedBytes = 0;
    if (this.#head.size === 0) this.#head.skipTo(this.#store.revision + 1);
    if (this.#head.size === 0 && this.#onSynced.length === 0) return;
    this.#startTimeSlice();
    this.#advanceHead();
    this.#flushSinks();
  }

  /**
   * Lets watchers that lag behind catch up for a few milliseconds. Returns true if any of them made
   * progress. Call it again while `hasUnsynced` is true: immediately if it made progress, otherwise
   * after a delay.
   */
  syncWatchers(): boolean {
    this.#startTimeSlice();
    const isHeadBehind = !this.#isHeadSynced();
    if (isHeadBehind) this.#advanceHead();
    const hasMoved = this.#unsynced.run() || (isHeadBehind && !this.#head.isWaiting);
    this.#flushSinks();
    return hasMoved;
  }

  /**
   * Called periodically. Drops the recent changes that were already present at the previous call.
   */
  expireRecent(): void {
    this.#recent.expire();
  }

  /** Called when a snapshot has replaced the store. All watchers continue to read from their positions. */
  resyncAll(): void {
    const watchers = [...this.#head.removeAll(), ...this.#unsynced.removeAll()];
    this.#recent.clear();
    this.#unflushedBytes = 0;
    this.#head.skipTo(this.#store.revision + 1);
    this.#unsynced.addWatchers(watchers);
    this.#notifySynced();
    this.#flushSinks();
  }

  #isHeadSynced(): boolean {
    const head = this.#head;
    return head.size === 0 || (!head.isBusy && head.position > this.#store.revision);
  }

  /**
   * Adds a watcher to the head cohort. It only wants later events, so it needs nothing from the
   * current slice (G2).
   */
  #addToHeadCohort(watcher: Watcher): void {
    const head = this.#head;
    if (head.size === 0) head.skipTo(this.#store.revision + 1);
    head.add(watcher);
  }

  #advanceHead(): void {
    const head = this.#head;
    const recent = this.#recent;
    while (!this.#isHeadSynced()) {
      if (!head.isBusy && !recent.has(head.position)) {
        // The head cohort lags so far behind that the next changes are no longer in memory. Its
        // watchers must catch up individually.
        const watchers = head.removeAll();
        head.skipTo(this.#store.revision + 1);
        this.#unsynced.addWatchers(watchers);
        continue;
      }
      if (!head.isBusy) {
        beginRecentSlice(head, { recent, end: this.#store.revision, limits: this.#limits });
      }
      if (!head.run(this.#isTimeUp)) return;
    }
    this.#notifySynced();
  }

  #notifySynced(): void {
    if (this.#onSynced.length === 0) return;
    const callbacks = this.#onSynced;
    this.#onSynced = [];
    // Events that were accepted are sent first.
    this.#flushSinks();
    for (const callback of callbacks) callback();
  }

  #offer(watcher: Watcher, block: EventBlock): boolean {
    const { sink } = watcher;
    if (!sink.offer(watcher, block)) return false;
    this.#offers++;
    if (sink !== this.#lastOffered) {
      this.#lastOffered = sink;
      this.#offered.add(sink);
    }
    return true;
  }

  #startTimeSlice(): void {
    this.#turnEndMs = this.#clock.monotonicMs() + this.#limits.turnMs;
  }

  /**
   * Flushes the sinks. They may end watchers, so code that visits watchers must be prepared for it
   * (`Cohort.run`).
   */
  #flushSinks(): void {
    this.#offers = 0;
    if (this.#offered.size === 0) return;
    const sinks = this.#offered;
    this.#offered = new Set();
    this.#lastOffered = undefined;
    for (const sink of sinks) sink.flush();
  }
}
