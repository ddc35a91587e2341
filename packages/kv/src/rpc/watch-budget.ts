import type { KeyRange } from "../mvcc/key-range.js";

/** Heap bytes per watch, excluding its keys. Rounded up. */
const WATCH_BYTES = 1_024;
/**
 * Maximum total size of the responses buffered for slow clients, across all of a member's watch
 * streams.
 */
const BYTES_MAX = 256 * 1024 * 1024;

/**
 * Limits the memory of all watch streams. Above the limit, streams with waiting responses accept no
 * more events. Their watchers lag behind, and continue from the store when their clients read
 * again. Streams without waiting responses are not affected.
 */
export class WatchBudget {
  #bytes = 0;
  #watchBytesLeft: number;

  /** `watchBytesMax` limits the heap that the watches themselves use. Default: no limit. */
  constructor(watchBytesMax: number = Infinity) {
    this.#watchBytesLeft = watchBytesMax;
  }

  get hasRoomForWatch(): boolean {
    return this.#watchBytesLeft > 0;
  }

  /** Counts a watch that begins (1) or ends (-1). */
  countWatch({ start, end = "" }: KeyRange, change: 1 | -1): void {
    this.#watchBytesLeft -= change * (WATCH_BYTES + start.length + end.length);
  }

  get isSpent(): boolean {
    return this.#bytes >= BYTES_MAX;
  }

  add(bytes: number): void {
    this.#bytes += bytes;
  }
}
