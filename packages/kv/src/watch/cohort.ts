/**
 * A group of watchers with the same progress. They are served together, so that the changes are
 * read only once. The cohort takes a slice of the next changes and offers it to the affected
 * watchers, possibly over several turns. Then the position of the whole cohort moves to the end of
 * the slice.
 *
 * G1 each watcher in the cohort has received everything below max(its `from`, the cohort's
 *    `position`).
 * G2 during a slice, the `from` of a watcher that has already received its events is after the
 *    slice. Only watchers that need no changes of the slice may join.
 */
import { EventType } from "../gen/kv.js";
import type { Change } from "../mvcc/change.js";
import { contains } from "../mvcc/key-range.js";
import type { MvccStore } from "../mvcc/mvcc-store.js";
import { ReadGate } from "../mvcc/read-gate.js";
import { runSlice, type Steps } from "../mvcc/steps.js";
import { encodeEvents, EventBlock, type PreviousBytes } from "./event-block.js";
import { NO_DELETE, NO_PUT, PREV_KV, type Watcher } from "./watcher.js";
import { WatchIndex } from "./watch-index.js";

export interface CohortServices {
  /** A random seed that is kept secret from clients (interval-tree.ts). */
  readonly seed: number;
  /** Number of changes that are handled between two checks of the time. */
  readonly sliceKeys: number;
  readonly previous: PreviousBytes;
  readonly store: Pick<MvccStore, "reads" | "lookUpPrevious">;
  /** Offers the block to the watcher's sink. */
  readonly offer: (watcher: Watcher, block: EventBlock) => boolean;
  /** Called if the watcher's sink is full. The watcher has left the cohort, and its `from` is up to date. */
  readonly onRefused: (watcher: Watcher) => void;
}

/** The changes of a slice for the watchers of one list. */
interface DeliveryJob {
  readonly watchers: readonly Watcher[];
  readonly changes: readonly Change[];
  readonly variant: number;
  block: EventBlock | undefined;
}

/** Number of watchers that are visited between two checks of the time. */
const WATCHERS_A_LOOK = 64;

export class Cohort {
  readonly #services: CohortServices;
  readonly #index: WatchIndex;
  readonly #gate: ReadGate;
  #position: number;
  #jobs: DeliveryJob[] = [];
  #preparation: Steps<void> | undefined;
  /** The last revision of the current slice. */
  #to: number | undefined;
  #visited = 0;

  constructor(position: number, services: CohortServices) {
    this.#position = position;
    this.#services = services;
    this.#index = new WatchIndex(services.seed);
    this.#gate = new ReadGate(services.store.reads);
  }

  /** The first revision that has not been offered to all affected watchers. */
  get position(): number {
    return this.#position;
  }

  get size(): number {
    return this.#index.size;
  }

  /** Whether the cohort is processing a slice. */
  get isBusy(): boolean {
    return this.#to !== undefined;
  }

  /** Whether the cohort still reads or encodes the changes of its slice. */
  get isPreparing(): boolean {
    return this.#preparation !== undefined;
  }

  /** Whether the cohort waits for previous values from the disk. */
  get isWaiting(): boolean {
    return this.isPreparing && this.#gate.isWaiting;
  }

  add(watcher: Watcher): void {
    this.#index.add(watcher);
    watcher.place = this;
  }

  remove(watcher: Watcher): void {
    this.#index.remove(watcher);
    watcher.place = undefined;
  }

  get hasSingleKeys(): boolean {
    return this.#index.hasSingleKeys;
  }

  /** Removes and returns all watchers, with their `from` up to date. */
  removeAll(): Watcher[] {
    const watchers: Watcher[] = [];
    this.#index.forEach((watcher) => watchers.push(watcher));
    for (const watcher of watchers) {
      this.remove(watcher);
      watcher.from = Math.max(watcher.from, this.#position);
    }
    this.skipTo(this.#position);
    return watchers;
  }

  /**
   * Moves the cohort to `position`. None of its watchers may have pending changes before that
   * position.
   */
  skipTo(position: number): void {
    if (this.#preparation) for (const group of this.#index.takeChangedGroups()) group.changes = [];
    this.#preparation = undefined;
    this.#position = position;
    this.#jobs = [];
    this.#to = undefined;
  }

  /** Begins a slice with the changes from the current position to revision `to`. `run` offers them. */
  begin(transactions: Iterable<readonly Change[]>, to: number): void {
    this.#preparation = this.#prepare(transactions, to);
    this.#to = to;
  }

  *#prepare(transactions: Iterable<readonly Change[]>, to: number): Steps<void> {
    for (const changes of transactions) {
      for (const change of changes) this.#index.collect(change);
      yield changes.length;
    }
    for (const group of this.#index.takeChangedGroups()) {
      const { changes } = group;
      group.changes = [];
      for (const [variant, watchers] of group.lists.entries()) {
        const first = watchers?.[0];
        if (!watchers || !first) continue;
        const wanted = changesFor(changes, first);
        if (wanted.length === 0) continue;
        this.#jobs.push({ watchers, changes: wanted, variant, block: undefined });
      }
    }
    const { sliceKeys } = this.#services;
    while (!this.#gate.tryPass(() => this.#lookUpPrevious())) yield sliceKeys;
    for (const job of this.#jobs) {
      if (job.changes.length <= sliceKeys) continue;
      const previous = (job.variant & PREV_KV) === 0 ? undefined : this.#services.previous;
      const encoded = yield* encodeEvents(job.changes, previous);
      job.block = new EventBlock(job.changes, { revision: to }, encoded);
    }
  }

  #lookUpPrevious(): void {
    const { store, sliceKeys } = this.#services;
    for (const { variant, changes } of this.#jobs) {
      if ((variant & PREV_KV) === 0) continue;
      for (const change of changes.slice(0, sliceKeys)) store.lookUpPrevious(change);
    }
  }

  /**
   * Offers the changes of the current slice. Returns true if all were offered, or false if time ran
   * out or the cohort is waiting. `isTimeUp` may cause sinks to end watchers.
   */
  run(isTimeUp: () => boolean): boolean {
    while (this.#preparation && !runSlice(this.#preparation, this.#services.sliceKeys).done) {
      if (this.isWaiting || isTimeUp()) return false;
    }
    this.#preparation = undefined;
    const to = this.#to;
    if (to === undefined) return true;
    for (;;) {
      const job = this.#jobs.at(-1);
      if (!job) break;
      if (!this.#runJob(job, to, isTimeUp)) return false;
      this.#jobs.pop();
    }
    this.#to = undefined;
    this.#position = to + 1;
    return true;
  }

  /**
   * Visits the list backwards. A watcher whose sink is full leaves the list, and the last watcher
   * takes its slot. A watcher that is visited twice is recognised by its `from`. Because watchers
   * can move, the visit restarts at the end after a pause.
   */
  #runJob(job: DeliveryJob, to: number, isTimeUp: () => boolean): boolean {
    const { watchers } = job;
    const block = (job.block ??= this.#blockOf(job.changes, { variant: job.variant, to }));
    for (let i = watchers.length - 1; i >= 0; i--) {
      const watcher = watchers[i];
      // The position may be beyond the end if watchers have left during a check of the time.
      if (!watcher || watcher.from > to) continue;
      const own =
        watcher.from <= block.firstRevision ? block : this.#partialBlockOf(job, watcher.from, to);
      if (own === undefined || this.#services.offer(watcher, own)) {
        watcher.from = to + 1;
      } else {
        this.remove(watcher);
        watcher.from = Math.max(watcher.from, this.#position);
        this.#services.onRefused(watcher);
      }
      if (++this.#visited % WATCHERS_A_LOOK === 0 && isTimeUp()) return false;
    }
    return true;
  }

  /** Returns the part of the slice needed by a watcher that starts in the middle of it. */
  #partialBlockOf(
    { changes, variant }: DeliveryJob,
    from: number,
    to: number,
  ): EventBlock | undefined {
    const wanted = changes.filter(({ revision }) => revision >= from);
    return wanted.length === 0 ? undefined : this.#blockOf(wanted, { variant, to });
  }

  #blockOf(
    changes: readonly Change[],
    { variant, to }: { readonly variant: number; readonly to: number },
  ): EventBlock {
    const { previous } = this.#services;
    return new EventBlock(changes, {
      revision: to,
      ...((variant & PREV_KV) === 0 ? {} : { previous }),
    });
  }
}

/**
 * Returns the changes for this watcher. All watchers with the same variant get the same changes.
 */
export function changesFor(
  changes: readonly Change[],
  { variant, hidden }: Pick<Watcher, "variant" | "hidden">,
): readonly Change[] {
  const seen = hidden ? changes.filter(({ key }) => !contains(hidden, key)) : changes;
  if ((variant & (NO_PUT | NO_DELETE)) === 0) return seen;
  return seen.filter(({ type }) =>
    type === EventType.DELETE ? (variant & NO_DELETE) === 0 : (variant & NO_PUT) === 0,
  );
}
