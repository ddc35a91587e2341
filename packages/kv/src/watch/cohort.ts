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
import { EventType } from "../gen/kv.ts";
import type { Change } from "../mvcc/change.ts";
import { contains } from "../mvcc/key-range.ts";
import type { MvccStore } from "../mvcc/mvcc-store.ts";
import type { Steps, Wait } from "../mvcc/steps.ts";
import { encodeBlock, type EventBlock } from "./event-block.ts";
import { WaitingSteps } from "./waiting-steps.ts";
import { NO_DELETE, NO_PUT, PREV_KV, type Watcher } from "./watcher.ts";
import { WatchIndex } from "./watch-index.ts";

export interface CohortServices {
  /** A random seed that is kept secret from clients (interval-tree.ts). */
  readonly seed: number;
  readonly store: MvccStore;
  /** Size of the previous values in one response. The last transaction may exceed it. */
  readonly sliceBytes: number;
  /** Offers the block to the watcher's sink. */
  readonly offer: (watcher: Watcher, block: EventBlock) => boolean;
  /** Called if the watcher's sink is full. The watcher has left the cohort, and its `from` is up to date. */
  readonly onRefused: (watcher: Watcher) => void;
  /** Takes over watchers that need many previous values. Their new cohort has begun its slice. */
  readonly onSetApart: (cohort: Cohort) => void;
}

/** Passes the changes of a slice to `collect`, in order. Returns the slice's last revision. */
export type SliceReader = (collect: (changes: readonly Change[]) => void) => Steps<number, Wait>;

/** The changes of a slice for the watchers of one list. */
interface DeliveryJob {
  readonly watchers: readonly Watcher[];
  readonly changes: readonly Change[];
  readonly variant: number;
}

/** Number of watchers that are visited between two checks of the time. */
const WATCHERS_A_LOOK = 64;

export class Cohort {
  readonly #services: CohortServices;
  readonly #index: WatchIndex;
  #position: number;
  #slice: WaitingSteps | undefined;
  #isApart = false;
  #visited = 0;

  constructor(position: number, services: CohortServices) {
    this.#position = position;
    this.#services = services;
    this.#index = new WatchIndex(services.seed);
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
    return this.#slice !== undefined;
  }

  /** Whether the cohort waits for the disk. */
  get isWaiting(): boolean {
    return this.#slice?.isWaiting === true;
  }

  /** Whether the cohort has left another one for its current slice, so as not to delay it. */
  get isApart(): boolean {
    return this.#isApart;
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
    if (this.#slice) for (const group of this.#index.takeChangedGroups()) group.changes = [];
    this.#slice = undefined;
    this.#isApart = false;
    this.#position = position;
  }

  /** Begins a slice at the current position. `run` reads and offers its changes. */
  begin(read: SliceReader): void {
    this.#slice = new WaitingSteps(this.#deliverSlice(read), this.#services.store.reads);
  }

  /**
   * Continues the current slice. Returns true if all changes were offered, or false if time ran
   * out or the cohort is waiting. `isTimeUp` may cause sinks to end watchers.
   */
  run(isTimeUp: () => boolean): boolean {
    return this.#slice?.run(isTimeUp) ?? true;
  }

  *#deliverSlice(read: SliceReader): Steps<void, Wait> {
    const { store, sliceBytes: bytesMax } = this.#services;
    const to = yield* read((changes) => {
      for (const change of changes) this.#index.collect(change);
    });
    for (const { watchers, changes, variant } of this.#takeJobs()) {
      const hasPrevious = (variant & PREV_KV) !== 0;
      const isLong = hasPrevious && changes.length > store.limits.sliceKeys;
      if (isLong && !this.#isApart) this.#setApart({ watchers, changes, variant }, to);
      for (let first = 0; first < changes.length && watchers.length > 0;) {
        const block = yield* encodeBlock(store, changes, { first, to, hasPrevious, bytesMax });
        yield* this.#offerBlock(watchers, block);
        first += block.changes.length;
      }
    }
    this.skipTo(to + 1);
  }

  #takeJobs(): DeliveryJob[] {
    const jobs: DeliveryJob[] = [];
    for (const group of this.#index.takeChangedGroups()) {
      const { changes } = group;
      group.changes = [];
      for (const [variant, watchers] of group.lists.entries()) {
        const first = watchers?.[0];
        if (watchers && first)
          jobs.push({ watchers, changes: changesFor(changes, first), variant });
      }
    }
    return jobs;
  }

  #setApart({ watchers, changes }: DeliveryJob, to: number): void {
    if (watchers.length === 0) return;
    const cohort = new Cohort(this.#position, this.#services);
    for (const watcher of watchers.toReversed()) {
      this.remove(watcher);
      cohort.add(watcher);
    }
    cohort.#isApart = true;
    const { sliceKeys } = this.#services.store.limits;
    cohort.begin(function* (collect) {
      for (let at = 0; at < changes.length; at += sliceKeys) {
        collect(changes.slice(at, at + sliceKeys));
        yield sliceKeys;
      }
      return to;
    });
    this.#services.onSetApart(cohort);
  }

  /**
   * Visits the list backwards. A watcher that leaves the list gives its slot to the last one. A watcher
   * that is therefore visited twice is recognised by its `from`.
   */
  *#offerBlock(watchers: readonly Watcher[], block: EventBlock): Steps<void> {
    const to = block.revision;
    for (let i = watchers.length - 1; i >= 0; i--) {
      const watcher = watchers[i];
      // The position may be beyond the end if watchers have left during a pause.
      if (!watcher || watcher.from > to) continue;
      const own = block.from(watcher.from);
      if (own === undefined || this.#services.offer(watcher, own)) {
        watcher.from = to + 1;
      } else {
        this.remove(watcher);
        watcher.from = Math.max(watcher.from, this.#position);
        this.#services.onRefused(watcher);
      }
      if (++this.#visited % WATCHERS_A_LOOK === 0) yield WATCHERS_A_LOOK;
    }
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
