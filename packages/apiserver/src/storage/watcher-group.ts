/**
 * Watchers that get the same changes. Changes are collected in a batch that all watchers share,
 * until one of them takes it. Thus the cost of a change does not depend on the number of watchers,
 * and watchers that read at the same time get the same array, for which they can share derived
 * data. Pure.
 *
 * F2 The open batch is always the last one in each watcher's queue, and no watcher waits while there
 *    is one.
 */
import { bytesOf, type CacheChange } from "./watch-window.ts";

export interface ChangeWatcher {
  readonly group: WatcherGroup;
  readonly after: number;
  batches: (readonly CacheChange[])[];
  /** Number of changes that this watcher has taken, plus the changes before its start. */
  taken: number;
  /** Size of these changes in the store. */
  takenBytes: number;
  wake: (() => void) | undefined;
  isWoken: boolean;
  stopped: Error | undefined;
}

/** Ends a watch that the client can simply resume. */
export class WatchStoppedError extends Error {
  override readonly name: string = "WatchStoppedError";
}

/**
 * Maximum number of pending changes per watcher. Above this limit the watch ends, and the client
 * must list again.
 */
const MAX_PENDING = 10_000;
/** Maximum size of the pending changes per watcher, like `MAX_PENDING`. */
const MAX_PENDING_BYTES = 64 * 1024 * 1024;
/** Maximum size of a batch. The limit of pending changes is checked once per batch. */
const MAX_BATCH = 1_000;
/** A batch is also full once its changes take this many bytes in the store. */
const FULL_BATCH_BYTES = 4 * 1024 * 1024;
const NO_CHANGES: readonly CacheChange[] = [];

export class WatcherGroup {
  readonly #onEmpty: () => void;
  readonly #watchers = new Set<ChangeWatcher>();
  /** The batch for the next change; undefined if the next change starts a new one. */
  #open: CacheChange[] | undefined;
  #openBytes = 0;
  #count = 0;
  #bytes = 0;
  /** The last result of joining batches, cached for other watchers. */
  #joined: { readonly from: unknown; readonly to: unknown; readonly changes: CacheChange[] } = {
    from: undefined,
    to: undefined,
    changes: [],
  };

  /** `onEmpty` is called when the last watcher has stopped. */
  constructor(onEmpty: () => void = () => {}) {
    this.#onEmpty = onEmpty;
  }

  /** Adds a watcher of the changes after the version `after`. It gets `missed` first. */
  add(after: number, missed: readonly CacheChange[] = NO_CHANGES): ChangeWatcher {
    const batches = missed.length > 0 ? [missed] : [];
    const taken = this.#count - missed.length;
    const takenBytes = this.#bytes - bytesOf(missed);
    const state = { wake: undefined, isWoken: false, stopped: undefined };
    const watcher: ChangeWatcher = { group: this, after, batches, taken, takenBytes, ...state };
    this.#open = undefined; // The new watcher either has the changes of the open batch already, or begins after them.
    this.#watchers.add(watcher);
    return watcher;
  }

  record(change: CacheChange): void {
    const { bytes } = change.now;
    this.#count++;
    this.#bytes += bytes;
    const isFull =
      this.#open && (this.#open.length >= MAX_BATCH || this.#openBytes >= FULL_BATCH_BYTES);
    if (this.#open && !isFull) this.#open.push(change);
    else this.#startBatch(change);
    this.#openBytes += bytes;
  }

  /** Returns the new changes. Does not wait. */
  take(watcher: ChangeWatcher): readonly CacheChange[] {
    const changes = this.#joinBatches(watcher.batches);
    if (watcher.batches.at(-1) === this.#open) this.#open = undefined;
    watcher.batches = [];
    watcher.taken = this.#count;
    watcher.takenBytes = this.#bytes;
    watcher.isWoken = false;
    // A watch that began at a future version skips the changes up to that version.
    const isEarly = (changes[0]?.version ?? Infinity) <= watcher.after;
    return isEarly ? changes.filter(({ version }) => version > watcher.after) : changes;
  }

  stop(watcher: ChangeWatcher, why: Error): void {
    watcher.stopped ??= why;
    if (this.#watchers.delete(watcher) && this.#watchers.size === 0) this.#onEmpty();
    // The watcher has taken the open batch, so the batch must not grow any more.
    if (watcher.batches.length > 0) this.#open = undefined;
    watcher.wake?.();
  }

  stopAll(why: Error): void {
    for (const watcher of this.#watchers) this.stop(watcher, why);
  }

  #startBatch(change: CacheChange): void {
    const batch = [change];
    this.#open = batch;
    this.#openBytes = 0;
    for (const watcher of this.#watchers) {
      watcher.batches.push(batch);
      const isSlow =
        this.#count - watcher.taken > MAX_PENDING ||
        this.#bytes - watcher.takenBytes > MAX_PENDING_BYTES;
      if (isSlow) this.stop(watcher, new WatchStoppedError("the watcher is too slow"));
      else watcher.wake?.();
    }
  }

  /**
   * Joins consecutive batches. Reuses the last result if the first and last batch are unchanged.
   */
  #joinBatches(batches: readonly (readonly CacheChange[])[]): readonly CacheChange[] {
    const [from = NO_CHANGES] = batches;
    if (batches.length <= 1) return from;
    const to = batches.at(-1);
    if (this.#joined.from !== from || this.#joined.to !== to || to === this.#open)
      this.#joined = { from, to, changes: batches.flat() };
    return this.#joined.changes;
  }
}
