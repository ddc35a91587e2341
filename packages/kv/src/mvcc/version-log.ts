/**
 * All stored versions by revision, in blocks. New versions are added to an open block in memory.
 * When a batch is sent to the disk (which may combine several commits), the committed versions are
 * finished as blocks and handed over with it. Blocks that were read are held in memory up to a
 * limit.
 *
 *     append ─▶ open block ──(16 KiB, or a batch leaves)──▶ block ─▶ database ─▶ held, until
 *     evicted
 *
 * V1 exactly the committed versions are handed over. A block that contains more is split.
 * V2 a block that the database has not received yet is held and never evicted.
 */
import { assert } from "@sagong/base";
import { BlockCopier } from "./block-copier.js";
import type { Backend, DeferredWriter } from "./backend.js";
import { BlockDirectory, type BlockEntry } from "./block-directory.js";
import { BLOCKS_CHECK_KEY, BlockChecksumTotal } from "./blocks-check.js";
import { DamagedDatabaseError } from "./damaged-database-error.js";
import { deadListChecksum, decodeDeadList } from "./dead-list.js";
import { BLOCK_BYTES, BlockArena, openBlockFor, type UnfinishedBlock } from "./unfinished-block.js";
import { blockKey, type Revision, revisionKey } from "./revision.js";
import { SingleVersion, VersionBlock, type VersionSource } from "./version-block.js";
import { type Version, versionBytesMax, VersionHead } from "./version-bytes.js";

/**
 * Maximum size of the blocks held in memory. These blocks and the index together need less memory
 * than etcd maps for the same number of keys.
 */
const HELD_BYTES_MAX = 112 * 1024 * 1024;
/** Smaller blocks are merged with their neighbours. */
export const SMALL_BYTES: number = BLOCK_BYTES / 2;
/** Approximate memory overhead of a held block. */
const HELD_OVERHEAD_BYTES = 200;

/** The position of a version. Its bytes can be read from `source` without another lookup. */
export interface VersionLocation {
  readonly source: VersionSource;
  readonly position: number;
}

export class VersionLog implements DeferredWriter {
  readonly directory: BlockDirectory = new BlockDirectory();
  /** The check value of all blocks that were handed over to the database. */
  readonly check: BlockChecksumTotal = new BlockChecksumTotal();
  readonly #backend: Backend;
  readonly heldBytesMax: number;
  readonly #arena: BlockArena = new BlockArena();
  /** The arena for blocks of copied versions. The other arena may have an open block. */
  readonly copies: BlockArena = new BlockArena();
  /** Blocks that were not handed over yet, in order. Only the last one may be open. */
  #pending: BlockEntry[] = [];
  /** Number of pending blocks with committed versions, and the number of committed versions in the last of them. */
  #committedBlocks = 0;
  #committedInLast = 0;
  #waitingBytes = 0;
  /** Number of new small blocks since the last merge. */
  smallBlocks = 0;
  #heldBytes = 0;
  /** The position at which the search for blocks to evict continues. */
  #evictionCursor = 0;

  constructor(backend: Backend, heldBytesMax: number = HELD_BYTES_MAX) {
    this.#backend = backend;
    this.heldBytesMax = heldBytesMax;
  }

  // ── Writing ──────────────────────────────────────────────────────────────────────────────────

  append(version: Version, sub: number): VersionLocation {
    const bytesMax = versionBytesMax(version);
    let entry = this.#pending.at(-1);
    let block = entry?.open;
    if (
      entry === undefined ||
      block === undefined ||
      !block.hasRoom(version.modRevision, bytesMax)
    ) {
      if (block) this.#finishBlock(entry as BlockEntry, block); // An open block always has an entry.
      block = openBlockFor(this.#arena, version, sub);
      entry = this.#addPendingBlock(block);
    }
    const before = block.byteLength;
    block.append(version, sub);
    entry.count = block.count;
    entry.bytes = block.byteLength;
    this.#waitingBytes += entry.bytes - before;
    return { source: block, position: block.count - 1 };
  }

  #addPendingBlock(block: UnfinishedBlock): BlockEntry {
    if (this.#pending.length === 0) this.#backend.join(this);
    const entry = { ...newEntry(block.first, block), open: block };
    this.directory.append(entry);
    this.#pending.push(entry);
    this.#waitingBytes += entry.bytes;
    return entry;
  }

  #finishBlock(entry: BlockEntry, block: UnfinishedBlock): void {
    entry.held = block.finish();
    entry.open = undefined;
  }

  get waitingBytes(): number {
    return this.#waitingBytes;
  }

  get hasCommitted(): boolean {
    return this.#committedBlocks > 0;
  }

  onCommit(): void {
    this.#committedBlocks = this.#pending.length;
    this.#committedInLast = this.#pending.at(-1)?.count ?? 0;
  }

  onWrite(put: (key: Uint8Array, value: Uint8Array) => void): void {
    const count = this.#committedBlocks;
    if (count === 0) return;
    const last = this.#pending[count - 1] as BlockEntry; // Committed blocks are always pending.
    if (this.#committedInLast < last.count) this.#splitBlock(last, this.#committedInLast);
    const leaving = this.#pending.slice(0, count);
    for (const entry of leaving) {
      if (entry.open) this.#finishBlock(entry, entry.open);
      const block = entry.held as VersionBlock; // Held until it is handed over (V2).
      put(blockKey(entry.first.main, entry.first.sub), block.bytes);
      entry.checksum = block.checksum;
      this.check.change(block.checksum);
      this.#waitingBytes -= entry.bytes;
      if (entry.bytes < SMALL_BYTES) this.smallBlocks++;
    }
    put(BLOCKS_CHECK_KEY, this.check.encode());
    this.#pending.splice(0, count);
    this.#committedBlocks = 0;
    this.#committedInLast = 0;
    // This must come last. Making room for one block may evict another, and the database must
    // already have the evicted block.
    for (const entry of leaving) this.#count(entry);
  }

  /** Hands over all versions immediately. Call it only if all of them are committed or will be committed next. */
  flushToBackend(): void {
    this.onCommit();
    this.onWrite((key, value) => this.#backend.put(key, value));
  }

  /** Splits a block into its committed and uncommitted versions. An interrupted transaction leaves such a block. */
  #splitBlock(entry: BlockEntry, count: number): void {
    const source = entry.held as VersionSource; // Held until it is handed over (V2).
    const index = this.directory.find(entry.first.main, entry.first.sub);
    const at = this.#pending.indexOf(entry);
    const arena = this.copies;
    const parts = [
      copyOf(source, { from: 0, to: count, arena }),
      copyOf(source, { from: count, to: entry.count, arena }),
    ];
    for (const part of parts) this.#waitingBytes += part.bytes;
    this.#waitingBytes -= entry.bytes;
    this.directory.replace(index, index + 1, parts);
    this.#pending.splice(at, 1, ...parts);
  }

  onReplaced(): void {
    this.#pending = [];
    this.#committedBlocks = this.#committedInLast = this.#waitingBytes = 0;
  }

  // ── Reading ──────────────────────────────────────────────────────────────────────────────────

  /** Returns the stored bytes of a version that must exist. Throws `DamagedDatabaseError` if it does not. */
  bytesAt(main: number, sub: number): Uint8Array {
    const source = this.#sourceAt(main, sub);
    const position = source.find(main, sub);
    if (position < 0) throw missingValueError({ main, sub });
    return source.at(position);
  }

  locationOf(main: number, sub: number): VersionLocation {
    const source = this.#sourceAt(main, sub);
    const position = source.find(main, sub);
    if (position < 0) throw missingValueError({ main, sub });
    return { source, position };
  }

  #sourceAt(main: number, sub: number): VersionSource {
    const index = this.directory.find(main, sub);
    if (index < 0) throw missingValueError({ main, sub });
    return this.sourceOf(this.directory.at(index));
  }

  /** Returns a block's versions. If necessary, reads them and holds them in memory for a while. */
  sourceOf(entry: BlockEntry): VersionSource {
    const wasUsed = entry.isUsed;
    entry.isUsed = true;
    if (entry.held) return entry.held;
    const source = this.read(entry);
    // If the memory limit is reached, a block is held only from its second read on. Otherwise,
    // reading more data than fits into memory would evict useful blocks.
    const hasRoom = this.#heldBytes + entry.bytes <= this.heldBytesMax;
    if (hasRoom || wasUsed) this.cacheBlock(entry, source);
    return source;
  }

  /** Like `sourceOf`, but does not keep the block in memory. */
  read({ first, isPair }: BlockEntry): VersionSource {
    const { main, sub } = first;
    const bytes = this.#backend.get(isPair ? revisionKey(main, sub) : blockKey(main, sub));
    if (bytes === undefined) throw missingValueError(first);
    return isPair ? new SingleVersion(bytes, first) : VersionBlock.read(bytes, first);
  }

  /** Counts a held block, and evicts blocks that were not used since the last round. */
  #count(entry: BlockEntry): void {
    this.#heldBytes += cachedBlockBytes(entry);
    while (this.#heldBytes > this.heldBytesMax) {
      if (this.#evictionCursor >= this.directory.size) this.#evictionCursor = 0;
      const candidate = this.directory.at(this.#evictionCursor++);
      if (this.#isPending(candidate)) continue;
      if (candidate.isUsed) candidate.isUsed = false;
      else if (candidate.held) this.release(candidate);
    }
  }

  /** Releases the memory of a block that is already in the database. */
  release(entry: BlockEntry): void {
    if (entry.held) this.#heldBytes -= cachedBlockBytes(entry);
    entry.held = undefined;
  }

  /** Holds a block that was added to the database's batch. */
  cacheBlock(entry: BlockEntry, source: VersionSource): void {
    entry.held = source;
    this.#count(entry);
  }

  #isPending(entry: BlockEntry): boolean {
    return entry.open !== undefined || this.#pending.includes(entry);
  }

  /**
   * Returns the block that contains `from`, or else the next block. Returns undefined after the
   * last block. Used for one-off scans, so the blocks that it reads are not cached.
   */
  blockFrom({ main, sub }: Revision): VersionSource | undefined {
    for (let i = Math.max(0, this.directory.find(main, sub)); i < this.directory.size; i++) {
      const entry = this.directory.at(i);
      const source = entry.held ?? this.read(entry);
      const last = source.revisionAt(source.count - 1);
      if (last.main > main || (last.main === main && last.sub >= sub)) return source;
    }
    return undefined;
  }

  /** Calls `visit` for all versions from revision `from` to `to`, in order. None of them may be dead. */
  forEachBetween(
    { from, to }: { readonly from: number; readonly to: number },
    visit: (revision: Revision, place: VersionLocation) => void,
  ): void {
    for (let i = Math.max(0, this.directory.find(from, 0)); i < this.directory.size; i++) {
      const entry = this.directory.at(i);
      if (entry.first.main > to) return;
      const source = this.sourceOf(entry);
      for (let at = firstPositionFrom(source, from); at < source.count; at++) {
        const revision = source.revisionAt(at);
        if (revision.main > to) return;
        visit(revision, { source, position: at });
      }
    }
  }

  // ── Opening ──────────────────────────────────────────────────────────────────────────────────

  /**
   * Loads a block of the database, holds it if there is room, and visits its living versions.
   * `list` is the list of its dead versions. Throws `DamagedDatabaseError`, also if a version's
   * checksum is wrong.
   */
  restoreBlock(
    first: Revision,
    { bytes, list }: { readonly bytes: Uint8Array; readonly list: Uint8Array | undefined },
    visit: (revision: Revision, head: VersionHead) => void,
  ): void {
    const block = VersionBlock.read(bytes, first);
    const dead = list ? decodeDeadList(first, list) : [];
    const head = new VersionHead(bytes);
    const checksum = block.checksum + (list ? deadListChecksum(list) : 0);
    const entry = { ...newEntry(first, block), dead: dead.length / 2, checksum };
    this.check.change(checksum);
    this.#addRestored(entry);
    if (this.#heldBytes + entry.bytes <= this.heldBytesMax) this.#count(entry);
    else entry.held = undefined;
    let next = 0;
    for (let i = 0; i < block.count; i++) {
      const revision = block.revisionAt(i);
      if (dead[next] === revision.main && dead[next + 1] === revision.sub) {
        next += 2;
        continue;
      }
      block.check(i);
      head.read(block.startAt(i), block.endAt(i));
      visit(revision, head);
    }
  }

  /** Loads a pair of the old format. */
  restorePair(
    first: Revision,
    bytes: Uint8Array,
    visit: (revision: Revision, head: VersionHead) => void,
  ): void {
    const head = new VersionHead(bytes);
    head.read(0, bytes.length);
    const one = { ...newEntry(first, new SingleVersion(bytes, first)), held: undefined };
    this.#addRestored({ ...one, isPair: true });
    visit(first, head);
  }

  #addRestored(entry: BlockEntry): void {
    if (entry.bytes < SMALL_BYTES) this.smallBlocks++;
    this.directory.append(entry);
  }

  /** Sorts the directory after everything has been loaded: a database may contain both old pairs and blocks. */
  finishRestore(): void {
    this.directory.sort();
  }

  /** Index of the first block in the directory that was not handed over to the database yet. */
  get firstPending(): number {
    const [first] = this.#pending;
    return first ? this.directory.find(first.first.main, first.first.sub) : this.directory.size;
  }
}

/** Returns the position of the first version at or after a revision. */
function firstPositionFrom(source: VersionSource, main: number): number {
  let [low, high] = [0, source.count];
  while (low < high) {
    const middle = (low + high) >> 1;
    if (source.revisionAt(middle).main < main) low = middle + 1;
    else high = middle;
  }
  return low;
}

/** Returns a new block with the versions from `from` up to `to`. */
function copyOf(
  source: VersionSource,
  { from, to, arena }: { readonly from: number; readonly to: number; readonly arena: BlockArena },
): BlockEntry {
  const copier = new BlockCopier(arena);
  for (let i = from; i < to; i++) copier.add(source, i);
  const [block] = copier.finish();
  assert(block !== undefined, "A part of a block has no versions");
  return newEntry(block.first, block);
}

function cachedBlockBytes({ bytes }: BlockEntry): number {
  return bytes + HELD_OVERHEAD_BYTES;
}

export function newEntry(first: Revision, held: VersionSource): BlockEntry {
  return {
    first,
    count: held.count,
    dead: 0,
    bytes: held.byteLength,
    checksum: 0,
    isPair: false,
    held,
    isUsed: false,
    open: undefined,
    dying: undefined,
  };
}

function missingValueError({ main, sub }: Revision): DamagedDatabaseError {
  return new DamagedDatabaseError(`the value of revision ${main}.${sub} is missing`);
}
