/**
 * Distributes one resource's changes to any number of watchers. Changes are collected in a batch
 * that all watchers share, until one of them takes it. Thus the cost of a change does not depend on
 * the number of watchers, and watchers that read at the same time get the same array, for which
 * they can share derived data. Pure.
 *
 * F1 A watcher gets each change after its start exactly once and in order. A watcher that is too slow
 *    is stopped. Changes of one transaction have the same version. A client that continues from it may
 *    have seen only some of them, so it gets all of them again.
 * F2 The open batch is always the last one in each watcher's queue, and no watcher waits while there
 *    is one.
 */
import { bytesOf, type CacheChange, WatchWindow } from "./watch-window.js";

/** Changes that a watcher has taken, and the version of the resource at that time. */
export interface ChangeBatch {
  /** Never modified, because several watchers may share it. */
  readonly changes: readonly CacheChange[];
  readonly version: number;
}

export interface ChangeWatcher {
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

export class WatchBroadcaster {
  readonly #version: () => number;
  readonly #window = new WatchWindow();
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
  /** `version` returns the current version of the resource. */
  constructor(version: () => number) {
    this.#version = version;
  }

  /**
   * Drops all changes up to `version`, for example after a gap. All watchers are stopped, because
   * they could miss changes.
   */
  restart(version: number, why: Error): void {
    this.stopAll(why);
    this.#window.restart(version);
  }

  record(change: CacheChange): void {
    const { bytes } = change.now;
    this.#window.add(change);
    this.#count++;
    this.#bytes += bytes;
    const isFull =
      this.#open && (this.#open.length >= MAX_BATCH || this.#openBytes >= FULL_BATCH_BYTES);
    if (this.#open && !isFull) this.#open.push(change);
    else this.#startBatch(change);
    this.#openBytes += bytes;
  }

  /** Drops old changes (`WatchWindow.expire`). Returns whether the next call may drop more. */
  expire(): boolean {
    return this.#window.expire();
  }

  /** A watcher of the changes after `version`, which may be in the future. Throws `ApiError` Expired. */
  watchAfter(version: number): ChangeWatcher {
    const { after, missed } = this.#window.changesSince(version);
    return this.#addWatcher(after, missed.length > 0 ? [missed] : []);
  }

  watchFromNow(): ChangeWatcher {
    return this.#addWatcher(this.#version(), []);
  }

  /** Returns the new changes. Waits if there are none. */
  async take(watcher: ChangeWatcher): Promise<ChangeBatch> {
    if (watcher.batches.length === 0 && !watcher.stopped && !watcher.isWoken) {
      await new Promise<void>((resolve) => {
        watcher.wake = resolve;
      });
    }
    if (watcher.batches.length === 0 && watcher.stopped) throw watcher.stopped;
    const changes = this.#joinBatches(watcher.batches);
    if (watcher.batches.at(-1) === this.#open) this.#open = undefined;
    watcher.batches = [];
    watcher.taken = this.#count;
    watcher.takenBytes = this.#bytes;
    watcher.isWoken = false;
    // A watch that began at a future version skips the changes up to that version.
    const isEarly = (changes[0]?.version ?? Infinity) <= watcher.after;
    return {
      changes: isEarly ? changes.filter(({ version }) => version > watcher.after) : changes,
      version: this.#version(),
    };
  }

  stop(watcher: ChangeWatcher, why: Error): void {
    watcher.stopped ??= why;
    this.#watchers.delete(watcher);
    // The watcher has taken the open batch, so the batch must not grow any more.
    if (watcher.batches.length > 0) this.#open = undefined;
    watcher.wake?.();
  }

  stopAll(why: Error): void {
    for (const watcher of this.#watchers) this.stop(watcher, why);
  }

  #addWatcher(after: number, batches: (readonly CacheChange[])[]): ChangeWatcher {
    const [missed = NO_CHANGES] = batches;
    const taken = this.#count - missed.length;
    const takenBytes = this.#bytes - bytesOf(missed);
    const state = { wake: undefined, isWoken: false, stopped: undefined };
    const watcher: ChangeWatcher = { after, batches, taken, takenBytes, ...state };
    this.#open = undefined; // The new watcher either has the changes of the open batch already, or begins after them.
    this.#watchers.add(watcher);
    return watcher;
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
