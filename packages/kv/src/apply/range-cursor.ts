/**
 * Reads a range directly from the stored bytes. A stored version already is the wire form of an
 * mvccpb.KeyValue, so nothing is decoded. Everything except the value comes from the
 * index. The cursor works in steps, all at one revision, so that the
 * event loop can do other work in between.
 *
 *     const cursor = openRange(state, request);
 *     while (!cursor.step()) await others();            the caller decides how many steps in a row
 *     return cursor.finish(header);                     an EncodedMessage
 *
 * R1 a step sees the state at the cursor's revision, even after later writes or compactions. The
 *    revision is pinned as soon as the read needs a second step.
 * R2 `count` is exact: taken from the index for the current state, and counted key by key for an
 *    older revision.
 */
import { assert, EMPTY_BYTES } from "@sagong/base";
import type { EncodedMessage } from "@sagong/rpc/message";
import { StoreError } from "../errors/store-error.ts";
import { KeyValue } from "../gen/kv.ts";
import {
  type RangeRequest,
  RangeResponse,
  type ResponseHeader,
  SortOrder,
  SortTarget,
} from "../gen/rpc.ts";
import { toBinaryString } from "../mvcc/binary-string.ts";
import type { IndexEntry } from "../mvcc/keys/index-entry.ts";
import { isSingleKey, type KeyRange, keyRange, subtractRange } from "../mvcc/key-range.ts";
import type { MvccStore } from "../mvcc/mvcc-store.ts";
import type { Revision } from "../mvcc/revision.ts";
import { type Version, versionBytesMax } from "../mvcc/version-bytes.ts";
import type { ChunkPool } from "./chunk-pool.ts";
import { KeySorter, type Rank } from "./key-sorter.ts";
import { PairWriter } from "./pair-writer.ts";
import { fetchCount, isFiltered, limitOf, matchesFilters, needsSort } from "./range.ts";

export interface ReadableState {
  readonly store: MvccStore;
}

/** A range and the state in which it is read. */
export interface RangeRead {
  readonly request: RangeRequest;
  /** The last change that the read sees. `sub` is infinite if it sees the whole revision. */
  readonly upTo: Revision;
  /** Keys to treat as if they did not exist. */
  readonly hidden?: KeyRange | undefined;
}

/** The tag of field 2 (`kvs`) of RangeResponse. */
export const TAG_KVS: number = (2 << 3) | 2;

/**
 * Limits of one step: the keys that it visits, and the bytes that it reads. A step takes about
 * 0.2 ms.
 */
const STEP_KEYS = 256;
const STEP_BYTES = 256 * 1024;
/** Bytes that one wait for the disk fetches. Each wait lasts until all earlier fetches have begun. */
const WAIT_BYTES = 8 * STEP_BYTES;

/** Throws `StoreError`. `pool` lends memory for the answer. */
export function openRange(
  state: ReadableState,
  request: RangeRequest,
  { pool, hidden }: { readonly pool?: ChunkPool; readonly hidden?: KeyRange | undefined } = {},
): RangeCursor {
  const upTo = { main: state.store.readRevision(request.revision), sub: Infinity };
  state.store.operations.ranges++;
  const writer = new PairWriter(pool);
  writer.isForOnePair = request.rangeEnd.length === 0 || request.limit === 1;
  return new RangeCursor(state, { request, upTo, hidden }, { writer, tag: TAG_KVS });
}

export class RangeCursor {
  readonly #store: MvccStore;
  readonly #request: RangeRequest;
  readonly #upTo: Revision;
  readonly #writer: PairWriter;
  readonly #tag: number;
  /**
   * The range being visited. If hidden keys split the request, the second range is the part after
   * those keys.
   */
  #range: KeyRange;
  #rest: KeyRange | undefined;
  readonly #isFiltered: boolean;
  /** Set only if the answer is not in key order. Cleared when the last pair has been added. */
  #sorter: KeySorter | undefined;
  /** The keys that have left the sorter, and wait for a dry run. */
  #sorted: string[] | undefined;
  /** Maximum number of pairs in the answer, and maximum number of candidate keys. */
  readonly #limit: number;
  readonly #fetch: number;
  /** The key count. Known from the start when reading the current revision. */
  readonly #knownCount: number | undefined;
  /** The first key of the next step. Undefined when all keys are visited. */
  #next: string | undefined;
  /** Key counters: visited, passed the filters, and added to the answer. */
  #count = 0;
  #matching = 0;
  #taken = 0;
  #unpin: (() => void) | undefined;
  readonly #generation: number;
  #stepKeys = 0;
  #stepBytes = 0;
  /** The store's count of blocking reads when the step began. */
  #blockingBefore = 0;

  /** The pairs go to `writer`, as fields with the tag `tag`. */
  constructor(
    { store }: ReadableState,
    { request, upTo, hidden }: RangeRead,
    { writer, tag }: { readonly writer: PairWriter; readonly tag: number },
  ) {
    this.#store = store;
    this.#request = request;
    this.#upTo = upTo;
    this.#writer = writer;
    this.#tag = tag;
    const { index } = store;
    this.#range = keyRange(toBinaryString(request.key), toBinaryString(request.rangeEnd));
    this.#next = this.#range.start;
    if (hidden) this.#excludeHidden(hidden);
    this.#isFiltered = isFiltered(request);
    this.#limit = request.countOnly ? 0 : limitOf(request);
    const isDescending = request.sortOrder === SortOrder.DESCEND;
    if (needsSort(request)) this.#sorter = new KeySorter({ isDescending, limit: this.#limit });
    this.#fetch = this.#sorter || this.#isFiltered ? fetchCount(request) : this.#limit;
    this.#generation = store.phase.generation;
    const isPresent = upTo.sub === Infinity && store.isCurrentRevision(upTo.main);
    this.#knownCount =
      isPresent && request.rangeEnd.length > 0 && !isSingleKey(this.#range)
        ? index.countLive(this.#range) + (this.#rest ? index.countLive(this.#rest) : 0)
        : undefined;
  }

  #excludeHidden(hidden: KeyRange): void {
    const [first, second] = subtractRange(this.#range, hidden);
    this.#range = first ?? { start: "", end: "" };
    this.#next = first?.start;
    this.#rest = second;
  }

  /** Size of the pairs in the answer so far. */
  get byteLength(): number {
    return this.#writer.byteLength;
  }

  /**
   * Runs the next step. Returns true at the end. After the end or an error, the cursor holds no
   * resources any more.
   */
  step(): boolean {
    this.#stepKeys = this.#stepBytes = 0;
    this.#blockingBefore = this.#store.reads.counts.blocking;
    try {
      this.#checkAfterSnapshot();
      if (this.#next !== undefined) this.#visit(this.#next);
      if (this.#next === undefined && this.#sorter) this.#takeSorted(this.#sorter);
    } catch (error) {
      this.close();
      throw error;
    }
    const isDone = this.#next === undefined && this.#sorter === undefined;
    if (isDone) this.close();
    else this.pin();
    return isDone;
  }

  /** Fetches what the next step needs. Returns undefined if there is nothing to wait for. */
  readAhead(): Promise<void> | undefined {
    return this.#store.reads.readAhead(() => this.lookUp());
  }

  /** The dry run of `step` (mvcc/disk-reads.ts). */
  lookUp(): void {
    const { index, log, reads } = this.#store;
    const { keysOnly, sortTarget } = this.#request;
    // Each value may need another page of the directory.
    const want = (entry: IndexEntry): void => reads.continueAfter(() => log.want(entry));
    const before = reads.wantedBytes;
    const isFull = (): boolean =>
      reads.wantedBytes - before >= (reads.shouldLookFurther ? WAIT_BYTES : STEP_BYTES);
    for (const key of this.#sorted ?? []) {
      if (isFull()) return;
      const entry = index.findExisting(key, this.#upTo);
      if (entry && !keysOnly) want(entry);
    }
    if (this.#next === undefined || this.#hasEnough) return;
    const needsValues = this.#sorter ? sortTarget === SortTarget.VALUE : !keysOnly;
    const endsAtLimit = this.#knownCount !== undefined && !this.#isFiltered;
    let pairs = this.#sorter ? this.#fetch - this.#count : this.#limit - this.#taken;
    let keys = 0;
    index.forEach({ start: this.#next, end: this.#range.end }, this.#upTo, (_key, entry) => {
      if (keys++ === STEP_KEYS || isFull()) return true;
      if (!entry || entry.version === 0 || !this.#matches(entry)) return false;
      if (pairs-- > 0 && needsValues) want(entry);
      return endsAtLimit && pairs <= 0;
    });
  }

  /**
   * Pins the revision. Needed only if the first step runs in a later event loop turn than the one
   * that opened the cursor.
   */
  pin(): void {
    this.#unpin ??= this.#store.pin(this.#oldestRevision);
  }

  /** Releases the pinned revision. Needed only if the reader stops before the end. */
  close(): void {
    this.#unpin?.();
    this.#unpin = undefined;
  }

  /** The response's fields other than the pairs. Read this after the last step. */
  get totals(): Pick<RangeResponse, "count" | "more"> {
    const count = this.#knownCount ?? this.#count;
    const matching = this.#isFiltered ? this.#matching : count;
    return { count, more: this.#limit > 0 && matching > this.#taken };
  }

  /** Returns the answer. Call it after the last step. */
  finish(header: ResponseHeader): EncodedMessage {
    const { count, more } = this.totals;
    const rest = RangeResponse.encode({ header, kvs: [], more, count });
    // Protobuf fields may come in any order, so the fields that are known last can come first.
    return this.#writer.toMessage([rest, ...this.#writer.takeParts()]);
  }

  /**
   * The oldest revision that the read needs. A read in the middle of a transaction needs versions
   * that the same transaction later overwrites.
   */
  get #oldestRevision(): number {
    return this.#upTo.sub === Infinity ? this.#upTo.main : this.#upTo.main - 1;
  }

  /**
   * Throws if a snapshot has replaced the store and the snapshot has compacted the cursor's
   * revision.
   */
  #checkAfterSnapshot(): void {
    const { phase, compactRevision } = this.#store;
    if (phase.generation !== this.#generation && this.#oldestRevision < compactRevision) {
      throw new StoreError("compacted");
    }
  }

  /** Counts one more key for this step. Returns false if the step has no room for it. */
  #tryCountKey(): boolean {
    const { isSlow, counts } = this.#store.reads;
    // The step has had no dry run, or has passed its end. The next one fetches the rest.
    if (isSlow && this.#stepKeys > 0 && counts.blocking > this.#blockingBefore) return false;
    return this.#stepKeys++ < STEP_KEYS && this.#stepBytes < STEP_BYTES;
  }

  /** Whether later keys cannot change the answer. */
  get #hasEnough(): boolean {
    if (this.#knownCount === undefined) return false;
    return this.#count >= this.#fetch || (!this.#sorter && this.#matching > this.#limit);
  }

  #visit(start: string): void {
    const range = start === this.#range.start ? this.#range : { ...this.#range, start };
    this.#next = undefined;
    if (this.#hasEnough) return;
    if (this.#request.rangeEnd.length === 0) return this.#visitOnlyKey(start);
    this.#store.index.forEach(range, this.#upTo, (key, entry) => {
      if (!this.#tryCountKey()) {
        this.#next = key;
        return true;
      }
      if (!entry || entry.version === 0) return false;
      if (this.#count++ < this.#fetch) this.#filterAndCollect(entry);
      return this.#hasEnough;
    });
    if (this.#next !== undefined || !this.#rest || this.#hasEnough) return;
    this.#range = this.#rest;
    this.#rest = undefined;
    this.#next = this.#range.start;
  }

  /** The short path for the most frequent request. */
  #visitOnlyKey(key: string): void {
    const entry = this.#store.index.findExisting(key, this.#upTo);
    if (entry && this.#count++ < this.#fetch) this.#filterAndCollect(entry);
  }

  #matches(entry: IndexEntry): boolean {
    return !this.#isFiltered || matchesFilters(this.#request, withoutValue(entry));
  }

  #filterAndCollect(entry: IndexEntry): void {
    if (!this.#matches(entry)) return;
    this.#matching++;
    if (this.#sorter) this.#sorter.add(entry.key, this.#rankAt(entry));
    else if (this.#taken < this.#limit) this.#take(entry);
  }

  #rankAt(entry: IndexEntry): Rank {
    switch (this.#request.sortTarget) {
      case SortTarget.VERSION:
        return entry.version;
      case SortTarget.CREATE:
        return entry.created;
      case SortTarget.MOD:
        return entry.main;
      case SortTarget.VALUE:
        // A view would keep its whole block in memory.
        return new Uint8Array(KeyValue.decode(this.#bytesAt(entry)).value);
      default:
        return this.#count; // Keys are visited in their order.
    }
  }

  #takeSorted(sorter: KeySorter): void {
    const sorted = (this.#sorted ??= []);
    while (sorted.length > 0 && this.#tryCountKey()) this.#takeKey(sorted.shift() as string); // Not empty.
    while (this.#tryCountKey()) {
      if (sorter.sortOne()) continue;
      const key = sorter.takeFirst();
      if (key === undefined) {
        if (sorted.length === 0) this.#sorter = undefined;
        return;
      }
      if (sorted.length > 0 || this.#store.reads.isSlow) sorted.push(key);
      else this.#takeKey(key);
    }
  }

  #takeKey(key: string): void {
    const entry = this.#store.index.findExisting(key, this.#upTo);
    assert(entry !== undefined, "A key of a pinned revision has left the index");
    this.#take(entry);
  }

  #take(entry: IndexEntry): void {
    this.#taken++;
    if (!this.#request.keysOnly) return this.#writer.add(this.#tag, this.#bytesAt(entry));
    const head = withoutValue(entry);
    this.#writer.addVersion(this.#tag, head);
    this.#stepBytes += versionBytesMax(head);
  }

  #bytesAt(entry: IndexEntry): Uint8Array {
    const { log } = this.#store;
    const before = log.readBytes;
    const bytes = log.bytesAt(entry, "range");
    // A read counts with its whole cost, because it may wait for the disk.
    this.#stepBytes += Math.max(bytes.length, log.readBytes - before);
    return bytes;
  }
}

function withoutValue({ key, created, main, version, lease }: IndexEntry): Version {
  return { key, createRevision: created, modRevision: main, version, value: EMPTY_BYTES, lease };
}
