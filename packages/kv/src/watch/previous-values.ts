/**
 * Reads the pairs that changes have replaced, for watchers with `prev_kv`. The pairs may be scattered
 * over the whole store. They are copied, so that they do not keep their blocks alive. Those of a large
 * revision are read in the order in which they were written, so that each block is read once.
 */
import { uninitializedBytes } from "@sagong/base";
import type { Change } from "../mvcc/change.ts";
import type { MvccStore } from "../mvcc/mvcc-store.ts";
import type { Revision } from "../mvcc/revision.ts";
import { BYTES_PER_KEY, type Steps, type Wait } from "../mvcc/steps.ts";
import { isSmallView } from "../mvcc/trim-view.ts";
import { sortPositions } from "./sort-positions.ts";

/** A revision with more changes is worth sorting. */
const UNSORTED_CHANGES_MAX = 32;
/** Most responses have few events. Their pairs stay views, because a copy would need an allocation. */
const VIEWS_MAX = 8;
const CHUNK_BYTES = 64 * 1024;
const STEP_KEYS = 64;

export class PreviousValues {
  /** The wire forms, from the first change on. Undefined if the key did not exist, or the pair is compacted. */
  readonly values: (Uint8Array | undefined)[] = [];
  readonly #store: MvccStore;
  readonly #changes: readonly Change[];
  readonly #first: number;
  #bytes = 0;
  #views = 0;
  #chunk: Uint8Array | undefined;
  #usedBytes = 0;

  /** Begins with the change at the position `first`. */
  constructor(store: MvccStore, changes: readonly Change[], first: number) {
    this.#store = store;
    this.#changes = changes;
    this.#first = first;
  }

  /** Reads whole revisions, up to the one that reaches `bytesMax`. */
  *read(bytesMax: number): Steps<void, Wait> {
    const store = this.#store;
    const { length } = this.#changes;
    const lookUp = (at: number): void => store.lookUpPrevious(this.#changeAt(at));
    for (let at = this.#first; at < length && this.#bytes < bytesMax;) {
      let end = at + 1;
      while (this.#changes[end]?.revision === this.#changeAt(at).revision) end++;
      if (end - at > UNSORTED_CHANGES_MAX) {
        yield* this.#readSorted(at, end - at);
        at = end;
      }
      for (; at < end; at++) {
        yield store.reads.readAheadFrom(at, length, lookUp) ?? 1;
        const bytes = store.previousKvBytes(this.#changeAt(at));
        this.values.push(bytes && this.#keep(bytes));
      }
    }
  }

  *#readSorted(start: number, count: number): Steps<void, Wait> {
    const store = this.#store;
    const offset = this.values.length;
    // Arrays of numbers spare the heap an object for each change. The revision 0 means no pair.
    const mains = new Float64Array(count);
    const subs = new Uint32Array(count);
    const find = (at: number): Revision | undefined => store.previousOf(this.#changeAt(start + at));
    yield* this.#readEach(count, find, (at) => {
      const previous = find(at);
      mains[at] = previous?.main ?? 0;
      subs[at] = previous?.sub ?? 0;
      this.values.push(undefined);
      return 1;
    });
    const order = yield* sortPositions(
      count,
      (a, b) => (mains[a] ?? 0) - (mains[b] ?? 0) || (subs[a] ?? 0) - (subs[b] ?? 0),
    );
    const { revision } = this.#changeAt(start);
    const locate = (rank: number): Revision | undefined => {
      const at = order[rank] ?? 0;
      const main = mains[at] ?? 0;
      // A compaction may have come since the look-up.
      return main > 0 && revision > store.compactRevision
        ? { main, sub: subs[at] ?? 0 }
        : undefined;
    };
    const want = (rank: number): void => {
      const previous = locate(rank);
      if (previous) store.log.want(previous);
    };
    yield* this.#readEach(count, want, (rank) => {
      const previous = locate(rank);
      const bytes = previous && this.#keep(store.log.bytesAt(previous));
      this.values[offset + (order[rank] ?? 0)] = bytes;
      return 1 + (bytes?.length ?? 0) / BYTES_PER_KEY;
    });
  }

  /**
   * Makes a dry run only after a miss, because most items share a page or block with the one before.
   * `read` returns its cost, and changes nothing before its last read.
   */
  *#readEach(
    count: number,
    lookUp: (at: number) => unknown,
    read: (at: number) => number,
  ): Steps<void, Wait> {
    const { reads } = this.#store;
    for (let at = 0; at < count;) {
      let cost = 0;
      const isComplete = reads.tryRead(() => {
        for (; at < count && cost < STEP_KEYS; at++) cost += read(at);
      });
      yield cost;
      if (isComplete) continue;
      yield reads.readAheadFrom(at, count, lookUp) ?? 0;
      yield read(at++);
    }
  }

  #keep(bytes: Uint8Array): Uint8Array {
    const { length } = bytes;
    this.#bytes += length;
    if (this.#views++ < VIEWS_MAX || !isSmallView(bytes)) return bytes;
    if (length > CHUNK_BYTES / 8) return new Uint8Array(bytes);
    if (!this.#chunk || this.#usedBytes + length > CHUNK_BYTES) {
      this.#chunk = uninitializedBytes(CHUNK_BYTES);
      this.#usedBytes = 0;
    }
    const copy = this.#chunk.subarray(this.#usedBytes, this.#usedBytes + length);
    copy.set(bytes);
    this.#usedBytes += length;
    return copy;
  }

  #changeAt(at: number): Change {
    return this.#changes[at] as Change; // Callers pass a position in range.
  }
}
