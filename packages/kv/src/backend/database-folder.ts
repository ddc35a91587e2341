/**
 * Combines a database and its block files into one map of pairs, with the index's files beside it.
 * Large blocks of versions are
 * stored in the files, and LevelDB holds references to them. All other pairs are stored in LevelDB.
 *
 *     stage ─▶ blocks into the file, references and the rest into memory ─▶ write ─▶ LevelDB
 *
 * D1 LevelDB never refers to a block that is not on disk: `write` with `sync` syncs the files
 *    first, and a caller with staged references writes with `sync`. The only exception is the
 *    database of a snapshot, because nobody opens it before it is synced as a whole.
 * D2 all staged writes are written in one batch. If a key was written several times, the last write
 *    counts.
 * D3 a file is removed after the batch that removed the last reference to it has been synced.
 * D4 a copy replaces a block only if the block has not changed since it was copied.
 * D5 LevelDB has a record of the index only if all runs in that record are on disk.
 *
 * `stage` and `write` must not be called concurrently.
 */
import { totalByteLength } from "@sagong/base";
import {
  type FileSpan,
  INDEX_RECORD_KEY,
  type Pair,
  partOf,
  SPACE_BLOCK,
  SPACE_DIRECTORY_PAGE,
  SPACE_DIRECTORY_SUMMARY,
  SPACE_INDEX_FILE,
} from "../mvcc/backend.ts";
import { toBinaryString } from "../mvcc/binary-string.ts";
import { SMALL_BYTES } from "../mvcc/unfinished-block.ts";
import { type BlockFiles, READ_BYTES_MAX } from "./block-files.ts";
import {
  type BlockReference,
  encodeReference,
  isBlockKey,
  isSameReference,
  narrowReference,
  referenceIn,
} from "./block-reference.ts";
import type { Database, DatabaseIterator, Databases, KeyBounds } from "./databases.ts";
import type { DiskBudget } from "./disk-budget.ts";
import type { DiskIndexFiles } from "./disk-index-files.ts";
import { LiveBytes } from "./live-bytes.ts";
import type { Write } from "./pending-batch.ts";
import { ReferenceMap } from "./reference-map.ts";
import { StagedWrites } from "./staged-writes.ts";

export interface DatabaseLocation {
  readonly dir: string;
  readonly databases: Databases;
  readonly blockFiles?: BlockFileLimits;
  /** Default: the space is unlimited. */
  readonly space?: DiskBudget | undefined;
}

/** Replaces the default limits. */
export interface BlockFileLimits {
  /** Smaller blocks are stored in LevelDB, because they will be merged with others. */
  readonly blockBytesMin?: number;
  /**
   * Maximum unsynced bytes in the block files. After a crash, the unsynced writes are applied
   * again.
   */
  readonly unsyncedBytesMax?: number;
  /** Time after which the next write syncs the block files. */
  readonly unsyncedMs?: number;
  readonly fileBytesMax?: number;
}

/** A block that is copied to the end of the current file. */
export interface BlockMove {
  readonly key: Uint8Array;
  readonly from: BlockReference;
  readonly bytes: Uint8Array;
}

const UNSYNCED_BYTES_MAX = 16 * 1024 * 1024;
/** A measured size holds this long without a write. LevelDB also merges tables by itself. */
const MEASURED_MS = 10_000;
/** While puts are refused, a block file is copied if less than this share of it is live. */
const SHORT_LIVE_SHARE = 7 / 8;
/** Maximum number of pairs that one read of an iterator fetches. */
const SCAN_PAIRS = 1_000;
/** A key outside every key space. Written if only a sync is needed. */
const SYNC_KEY = Uint8Array.of(0);
const BLOCK_KEYS: KeyBounds = {
  gte: Uint8Array.of(SPACE_BLOCK),
  lt: Uint8Array.of(SPACE_BLOCK + 1),
};
/** The key spaces of the index and the directory, which do not count towards the quota. */
const DERIVED_SPACES = [SPACE_DIRECTORY_SUMMARY, SPACE_DIRECTORY_PAGE, SPACE_INDEX_FILE];
const INDEX_RECORD_NAME = toBinaryString(INDEX_RECORD_KEY);
/** A key that sorts after all other keys. */
export const LAST_KEY: Uint8Array = new Uint8Array(32).fill(0xff);

export class DatabaseFolder {
  readonly db: Database;
  readonly #place: DatabaseLocation;
  readonly #files: BlockFiles;
  readonly #staged = new StagedWrites();
  readonly indexFiles: DiskIndexFiles;
  /** The live bytes per block file. They include later changes at once, and the rest once it is counted. */
  readonly #live = new LiveBytes();
  /** The references from before the first write that are not counted yet. Until then, no file is dead. */
  #uncounted: DatabaseIterator | undefined;
  /** The references that are staged, written or counted. With them, no block needs a read of LevelDB. */
  readonly #references = new ReferenceMap();
  /** The blocks that have changed during the count, which still sees their old references. */
  readonly #changedUncounted = new Set<string>();
  #hasWritten = false;
  /** Number of finished writes and compactions. */
  #changes = 0;
  #measured: { changes: number; atMs: number; bytes: number } | undefined;
  /** Size of the derived pairs in LevelDB's log. */
  #derivedLogBytes = 0;
  /** The last size of LevelDB's tables, with and without derived pairs. Tables seldom change. */
  #tables = { allBytes: 0, ownBytes: 0 };
  /** The latest record of the index, while it must not be written (D5). */
  #withheld: Write | undefined;

  constructor(
    place: DatabaseLocation,
    parts: {
      readonly db: Database;
      readonly files: BlockFiles;
      readonly indexFiles: DiskIndexFiles;
    },
  ) {
    this.#place = place;
    this.db = parts.db;
    this.#files = parts.files;
    this.indexFiles = parts.indexFiles;
    // Without block files there are no references.
    if (parts.files.count > 0) this.#uncounted = parts.db.iterator(BLOCK_KEYS);
  }

  /**
   * Counts more references to the block files, so that unreferenced files of a crashed process can
   * be removed. Returns true at the end. Only one call may run at a time.
   */
  async countReferences(): Promise<boolean> {
    const iterator = this.#uncounted;
    if (!iterator) return true;
    const pairs = await iterator.nextv(SCAN_PAIRS);
    for (const [key, value] of pairs) {
      const reference = referenceIn(key, value);
      if (!reference) continue;
      this.#live.keep(reference);
      if (!this.#changedUncounted.has(toBinaryString(key))) this.#references.set(key, reference);
    }
    if (pairs.length > 0) return false;
    this.#uncounted = undefined;
    this.#changedUncounted.clear();
    await iterator.close();
    return true;
  }

  /** Removes the block files that a crashed process has left. After a write, the next sync does this. */
  async removeUnreferenced(): Promise<void> {
    if (!this.#hasWritten && !this.#uncounted) await this.#files.removeDead(this.#live);
  }

  // ── Reading ──────────────────────────────────────────────────────────────────────────────────

  /** `name` is the key as text. */
  get(name: string, key: Uint8Array, span?: FileSpan): Uint8Array | undefined {
    const known = this.#references.get(key);
    if (known) return this.#files.readSync(narrowReference(known, span));
    const value = this.#valueOf(name, key);
    const reference = referenceIn(key, value);
    return reference ? this.#files.readSync(narrowReference(reference, span)) : partOf(value, span);
  }

  /** Like `get`, on another thread. */
  async fetch(name: string, key: Uint8Array, span?: FileSpan): Promise<Uint8Array | undefined> {
    const known = this.#references.get(key);
    if (known) return await this.#files.fetch(narrowReference(known, span));
    const staged = this.#staged.find(name);
    if (staged) return partOf(staged.value, span);
    // classic-level's `get` would hold a snapshot while it waits (level-versions.ts).
    for await (const [pair] of this.scan({ gte: key, lt: Uint8Array.of(...key, 0) }))
      return partOf(pair?.[1], span);
    return undefined;
  }

  #referenceOf(name: string, key: Uint8Array): BlockReference | undefined {
    const known = this.#references.get(key);
    return known || !this.#uncounted ? known : referenceIn(key, this.#valueOf(name, key));
  }

  /** The value that LevelDB holds or will hold after the next `write`. */
  #valueOf(name: string, key: Uint8Array): Uint8Array | undefined {
    const staged = this.#staged.find(name);
    return staged ? staged.value : this.db.getSync(key);
  }

  /** Yields the pairs that LevelDB holds now, in the order of their keys. */
  async *scan(bounds?: KeyBounds): AsyncGenerator<readonly Pair[]> {
    const unpin = this.#files.pin();
    try {
      yield* this.#resolveReferences(pairsOf(this.db.iterator(bounds)));
    } finally {
      unpin();
    }
  }

  /**
   * Opens a snapshot of LevelDB's current content, with the values that `keys` have in it. Its files
   * are kept until the snapshot is closed.
   */
  openSnapshot(keys: readonly Uint8Array[]): {
    readonly values: readonly (Uint8Array | undefined)[];
    readonly pairs: AsyncIterable<readonly Pair[]>;
    close(): Promise<void>;
  } {
    const snapshot = this.db.snapshot();
    let values: readonly (Uint8Array | undefined)[];
    let iterator: DatabaseIterator;
    let released: Promise<void>;
    try {
      values = keys.map((key) => snapshot.getSync(key));
      // An earlier release may have stored parts of index files as pairs. They are outdated.
      iterator = snapshot.iterator({ lt: Uint8Array.of(SPACE_INDEX_FILE) });
    } finally {
      released = snapshot.close();
    }
    const unpin = this.#files.pin();
    const index = this.indexFiles.openSnapshot();
    return {
      values,
      pairs: inTurn(this.#resolveReferences(pairsOf(iterator)), index.pairs),
      close: async () => {
        try {
          await iterator.close();
          await released;
        } finally {
          unpin();
          index.close();
        }
      },
    };
  }

  /** Replaces references by their blocks. */
  async *#resolveReferences(
    batches: AsyncIterable<readonly Pair[]>,
  ): AsyncGenerator<readonly Pair[]> {
    for await (const pairs of batches) {
      let part: Pair[] = [];
      let references: BlockReference[] = [];
      let bytes = 0;
      for (const pair of pairs) {
        const reference = referenceIn(...pair);
        part.push(pair);
        if (!reference) continue;
        references.push(reference);
        bytes += reference.length;
        if (bytes < READ_BYTES_MAX) continue;
        yield withBlocks(part, await this.#files.read(references));
        [part, references, bytes] = [[], [], 0];
      }
      if (part.length > 0) yield withBlocks(part, await this.#files.read(references));
    }
  }

  // ── Writing ──────────────────────────────────────────────────────────────────────────────────

  get stagedBytes(): number {
    return this.#staged.bytes;
  }

  /** Maximum number of bytes that the next `write` adds to LevelDB's buffer. */
  get bufferBytes(): number {
    return this.#staged.bufferBytes;
  }

  /** Whether the next `write` must sync (see D1). */
  get mustSync(): boolean {
    return this.#staged.references > 0;
  }

  get wantsSync(): boolean {
    const { unsyncedBytesMax = UNSYNCED_BYTES_MAX } = this.#place.blockFiles ?? {};
    return this.#files.unsyncedBytes >= unsyncedBytesMax || this.indexFiles.wantsSync;
  }

  /** Stages the moves and then the writes, in their order. The caller may reuse the blocks afterwards. */
  async stage(writes: Iterable<Write>, moves: readonly BlockMove[] = []): Promise<void> {
    this.#hasWritten = true;
    if (this.indexFiles.hasWork) await this.indexFiles.write();
    const blocks = moves.map(({ bytes }) => bytes);
    for (const { key, value } of writes) if (value && this.#isLarge(key, value)) blocks.push(value);
    const references = blocks.length > 0 ? await this.#files.append(blocks) : [];
    this.#place.space?.recordWrite(totalByteLength(blocks));
    let next = 0;
    // There is one reference for each block.
    const nextReference = (): Uint8Array => encodeReference(references[next++] as BlockReference);
    for (const { key, from } of moves) {
      const value = nextReference();
      const present = this.#referenceOf(toBinaryString(key), key);
      if (present && isSameReference(present, from)) this.#set({ key, value });
    }
    for (const write of writes) {
      const { key, value } = write;
      this.#set(value && this.#isLarge(key, value) ? { key, value: nextReference() } : write);
    }
    if (this.#withheld && !this.indexFiles.isIncomplete) this.#set(this.#withheld);
  }

  #isLarge(key: Uint8Array, { length }: { readonly length: number }): boolean {
    return length >= (this.#place.blockFiles?.blockBytesMin ?? SMALL_BYTES) && isBlockKey(key);
  }

  #set(write: Write): void {
    const { key, value } = write;
    const name = toBinaryString(key);
    if (isBlockKey(key)) this.#updateReference(name, write);
    const isRecord = name === INDEX_RECORD_NAME;
    if (isRecord) this.#withheld = this.indexFiles.isIncomplete ? { key, value } : undefined;
    this.#staged.set(name, { key, value: isRecord && this.#withheld ? undefined : value });
  }

  #updateReference(name: string, { key, value }: Write): void {
    const before = this.#referenceOf(name, key);
    const after = referenceIn(key, value);
    if (before) this.#live.drop(before);
    if (after) this.#live.keep(after);
    if (after) this.#references.set(key, after);
    else this.#references.delete(key);
    if (before && this.#uncounted) this.#changedUncounted.add(name);
  }

  /** Writes the staged pairs to LevelDB. With `sync`, everything staged so far is on disk afterwards. */
  async write({ sync }: { readonly sync: boolean }): Promise<void> {
    if (sync) await this.#files.sync();
    // A write may start a merge. LevelDB cannot repeat that, so the ballast must go first.
    if (this.#place.space?.wantsMeasurement) await this.#place.space.measure();
    const batch = this.db.batch();
    let derivedBytes = this.#staged.find(INDEX_RECORD_NAME)?.value?.length ?? 0;
    for (const { key, value } of this.#staged) {
      if (DERIVED_SPACES.includes(key[0] ?? 0)) derivedBytes += key.length + (value?.length ?? 0);
      if (value === undefined) batch.del(key);
      else batch.put(key, value);
    }
    // LevelDB does not sync an empty batch.
    if (this.#staged.size === 0 && sync) batch.put(SYNC_KEY, SYNC_KEY);
    await batch.write({ sync });
    this.#changes++;
    this.#derivedLogBytes += derivedBytes;
    this.#place.space?.recordWrite(this.#staged.bytes);
    this.#staged.clear();
    if (sync) await this.indexFiles.removeObsolete();
    if (sync && !this.#uncounted) await this.#files.removeDead(this.#live);
  }

  // ── Space ────────────────────────────────────────────────────────────────────────────────────

  /** Size without the derived data. */
  async sizeBytes(nowMs: number): Promise<number> {
    let known = this.#measured;
    if (known?.changes !== this.#changes || nowMs - known.atMs >= MEASURED_MS) {
      known = { changes: this.#changes, atMs: nowMs, bytes: await this.#measureDatabase() };
      this.#measured = known;
    }
    return known.bytes + this.blockFileBytes;
  }

  async #measureDatabase(): Promise<number> {
    const { databases, dir } = this.#place;
    const allBytes = await this.tableBytes();
    if (allBytes !== this.#tables.allBytes) {
      const derived = await Promise.all(
        DERIVED_SPACES.map((space) =>
          this.db.approximateSize(Uint8Array.of(space), Uint8Array.of(space + 1)),
        ),
      );
      this.#tables = {
        allBytes,
        ownBytes: derived.reduce((rest, bytes) => rest - bytes, allBytes),
      };
    }
    const logBytes = (await databases.logBytes(dir)) - this.#derivedLogBytes;
    return Math.max(0, this.#tables.ownBytes) + Math.max(0, logBytes);
  }

  get blockFileBytes(): number {
    return this.#files.sizeBytes;
  }

  /** Moves LevelDB's log into a table, and merges the tables of the range. */
  async compactRange(first: Uint8Array, last: Uint8Array): Promise<void> {
    const movedBytes = this.#derivedLogBytes;
    await this.db.compactRange(first, last);
    this.#changes++;
    this.#derivedLogBytes -= movedBytes;
  }

  tableBytes(): Promise<number> {
    return this.db.approximateSize(new Uint8Array(0), LAST_KEY);
  }

  /** Returns files with much garbage. Their live blocks total at most `bytesMax`. */
  sparseFiles(bytesMax: number): ReadonlySet<number> {
    if (this.#uncounted) return new Set<number>();
    const liveShare = this.#place.space?.isShort ? SHORT_LIVE_SHARE : undefined;
    return this.#files.findSparseFiles(this.#live, bytesMax, liveShare);
  }

  /** Yields the live blocks of these files, in batches. */
  async *readLiveBlocks(sparse: ReadonlySet<number>): AsyncGenerator<readonly BlockMove[]> {
    const unpin = this.#files.pin();
    try {
      let keys: Uint8Array[] = [];
      let references: BlockReference[] = [];
      let bytes = 0;
      for await (const pairs of pairsOf(this.db.iterator(BLOCK_KEYS))) {
        for (const [key, value] of pairs) {
          const reference = referenceIn(key, value);
          if (!reference || !sparse.has(reference.file)) continue;
          keys.push(key);
          references.push(reference);
          bytes += reference.length;
          if (bytes < READ_BYTES_MAX) continue;
          yield movesOf(keys, references, await this.#files.read(references));
          [keys, references, bytes] = [[], [], 0];
        }
      }
      if (keys.length > 0) yield movesOf(keys, references, await this.#files.read(references));
    } finally {
      unpin();
    }
  }

  async close(): Promise<void> {
    try {
      await this.#uncounted?.close();
      await this.indexFiles.close();
      await this.#files.close();
    } finally {
      await this.db.close();
    }
  }
}

async function* inTurn<T>(first: AsyncIterable<T>, second: AsyncIterable<T>): AsyncGenerator<T> {
  yield* first;
  yield* second;
}

async function* pairsOf(iterator: DatabaseIterator): AsyncGenerator<readonly Pair[]> {
  try {
    for (;;) {
      const pairs = await iterator.nextv(SCAN_PAIRS);
      if (pairs.length === 0) return;
      yield pairs;
    }
  } finally {
    await iterator.close();
  }
}

/** `blocks` are the blocks to which the pairs refer, in the same order. */
function withBlocks(pairs: readonly Pair[], blocks: readonly Uint8Array[]): readonly Pair[] {
  if (blocks.length === 0) return pairs;
  let next = 0;
  return pairs.map(([key, value]): Pair => {
    const block = referenceIn(key, value) ? blocks[next++] : undefined;
    return [key, block ?? value];
  });
}

function movesOf(
  keys: readonly Uint8Array[],
  references: readonly BlockReference[],
  blocks: readonly Uint8Array[],
): readonly BlockMove[] {
  return keys.map((key, i) => ({
    key,
    from: references[i] as BlockReference, // There is one block for each key.
    bytes: blocks[i] as Uint8Array,
  }));
}
