/**
 * All stored versions by revision, in blocks. New versions are added to an open block in memory.
 * When a batch is sent to the disk (which may combine several commits), the committed versions are
 * finished as blocks and handed over with it. block-reader.ts reads the stored blocks.
 *
 *     append ─▶ open block ──(16 KiB, or a batch leaves)──▶ block ─▶ database and directory
 *
 * V1 exactly the committed versions are handed over. A block that contains more is split.
 * V2 the directory lists exactly the blocks that were handed over. Later blocks are pending.
 */
import type { Backend, DeferredWriter, WritePair } from "./backend.ts";
import type { BlockUse } from "./block-cache.ts";
import { BlockCopier } from "./block-copier.ts";
import { BlockDirectory } from "./block-directory.ts";
import { BlockPiece, deadListPiece, missingValueError } from "./block-pieces.ts";
import { BlockReader } from "./block-reader.ts";
import { BLOCKS_CHECK_KEY, BlockChecksumTotal } from "./blocks-check.ts";
import type { Revisions } from "./dead-list.ts";
import type { BlockEntry } from "./directory-page.ts";
import type { DiskReads } from "./disk-reads.ts";
import { blockKey, compareRevisions, type Revision } from "./revision.ts";
import { STORE_LIMITS, type StoreLimits } from "./store-limits.ts";
import { BlockArena, openBlockFor, SMALL_BYTES, UnfinishedBlock } from "./unfinished-block.ts";
import { VersionBlock, type VersionSource } from "./version-block.ts";
import { type Version, versionBytesMax } from "./version-bytes.ts";

/** The position of a version. Its bytes can be read from `source` without another lookup. */
export interface VersionLocation {
  readonly source: VersionSource;
  readonly position: number;
}

interface PendingBlock {
  block: UnfinishedBlock | VersionBlock;
  supersedes: boolean;
}

export class VersionLog implements DeferredWriter {
  readonly directory: BlockDirectory;
  /** The check value of all blocks that were handed over to the database. */
  readonly check: BlockChecksumTotal = new BlockChecksumTotal();
  readonly #backend: Backend;
  readonly #arena: BlockArena = new BlockArena();
  /** The arena for blocks of copied versions. The other arena may have an open block. */
  readonly copies: BlockArena = new BlockArena();
  readonly #reader: BlockReader;
  /** Blocks that were not handed over yet, in order. Only the last one may be open. */
  #pending: PendingBlock[] = [];
  /** Number of pending blocks with committed versions, and the number of committed versions in the last of them. */
  #committedBlocks = 0;
  #committedInLast = 0;
  #waitingBytes = 0;
  /** The first revisions of the small blocks that were written since the last merge. */
  smallBlocks: Revision[] = [];

  /** The owner must make the log, or a writer around it, join the backend. */
  constructor(backend: Backend, limits: StoreLimits = STORE_LIMITS) {
    this.#backend = backend;
    this.directory = new BlockDirectory(backend, limits);
    this.#reader = new BlockReader(backend, this.directory, limits);
  }

  get reads(): DiskReads {
    return this.directory.reads;
  }

  /** The cost of all reads of blocks and their parts so far. */
  get readBytes(): number {
    return this.#reader.readBytes;
  }

  /** Size of all blocks, including the pending ones. */
  get bytes(): number {
    return this.directory.bytes + this.#waitingBytes;
  }

  // ── Writing ──────────────────────────────────────────────────────────────────────────────────

  append(version: Version, sub: number): VersionLocation {
    let last = this.#pending.at(-1);
    let block = last?.block instanceof UnfinishedBlock ? last.block : undefined;
    if (!last || !block?.hasRoom(version.modRevision, versionBytesMax(version))) {
      if (last && block) last.block = block.finish();
      block = openBlockFor(this.#arena, version, sub);
      last = { block, supersedes: false };
      this.#pending.push(last);
      this.#waitingBytes += block.byteLength;
    }
    const before = block.byteLength;
    block.append(version, sub);
    if (version.version !== 1) last.supersedes = true;
    this.#waitingBytes += block.byteLength - before;
    return { source: block, position: block.count - 1 };
  }

  get waitingBytes(): number {
    return this.#waitingBytes;
  }

  get hasCommitted(): boolean {
    return this.#committedBlocks > 0;
  }

  onCommit(): void {
    this.#committedBlocks = this.#pending.length;
    this.#committedInLast = this.#pending.at(-1)?.block.count ?? 0;
  }

  onWrite(write: WritePair): void {
    if (this.#committedBlocks === 0) return;
    this.#splitLastCommitted();
    const count = this.#committedBlocks;
    const leaving = this.#pending.slice(0, count).map((pending) => {
      if (pending.block instanceof UnfinishedBlock) pending.block = pending.block.finish();
      return { block: pending.block, entry: entryOf(pending.block, pending.supersedes) };
    });
    // This comes first, because it may have to read a page, which can fail.
    this.directory.append(leaving.map(({ entry }) => entry));
    for (const { block } of leaving) {
      write(blockKey(block.first.main, block.first.sub), block.bytes);
      this.check.change(block.checksum);
      this.#waitingBytes -= block.byteLength;
      if (block.byteLength < SMALL_BYTES) this.smallBlocks.push(block.first);
      this.hold(block);
    }
    write(BLOCKS_CHECK_KEY, this.check.encode());
    this.#pending.splice(0, count);
    this.#committedBlocks = 0;
    this.#committedInLast = 0;
  }

  /** Hands over all versions immediately. Call it only if all of them are committed or will be committed next. */
  flushToBackend(): void {
    this.onCommit();
    this.onWrite((key, value) => value && this.#backend.put(key, value));
  }

  /** Splits a block into its committed and uncommitted versions. A paused batch leaves such a block. */
  #splitLastCommitted(): void {
    const index = this.#committedBlocks - 1;
    const count = this.#committedInLast;
    const { block, supersedes } = this.#pending[index] as PendingBlock; // Committed blocks are pending.
    if (count === block.count) return;
    // Watchers still read the block, so the arena must not use its memory again.
    if (block instanceof UnfinishedBlock) block.finish();
    const arena = this.copies;
    const committed = copyOf(block, { from: 0, to: count, arena });
    const parts = [...committed, ...copyOf(block, { from: count, to: block.count, arena })];
    this.#committedBlocks = index + committed.length;
    this.#committedInLast = committed.at(-1)?.count ?? 0;
    for (const part of parts) this.#waitingBytes += part.byteLength;
    this.#waitingBytes -= block.byteLength;
    this.#pending.splice(index, 1, ...parts.map((part) => ({ block: part, supersedes })));
  }

  onReplaced(): void {
    this.#pending = [];
    this.#committedBlocks = this.#committedInLast = this.#waitingBytes = 0;
  }

  // ── Reading ──────────────────────────────────────────────────────────────────────────────────

  /** Returns the stored bytes of a version that must exist. Throws `DamagedDatabaseError` if it does not. */
  bytesAt(revision: Revision, use: BlockUse = "change"): Uint8Array {
    const { source, position } = this.locationOf(revision, use);
    return source.at(position);
  }

  locationOf(revision: Revision, use: BlockUse = "change"): VersionLocation {
    const source = this.#pendingAt(revision) ?? this.#storedAt(revision, use);
    const position = source?.find(revision.main, revision.sub) ?? -1;
    if (!source || position < 0) throw missingValueError(revision);
    return { source, position };
  }

  #pendingAt(revision: Revision): VersionSource | undefined {
    const count = this.#countPendingUpTo(revision);
    return count === 0 ? undefined : this.#pending[count - 1]?.block;
  }

  #countPendingUpTo(revision: Revision): number {
    let low = 0;
    let high = this.#pending.length;
    while (low < high) {
      const middle = (low + high) >> 1;
      const { block } = this.#pending[middle] as PendingBlock; // The index is in range.
      if (compareRevisions(block.first, revision) <= 0) low = middle + 1;
      else high = middle;
    }
    return low;
  }

  #storedAt(revision: Revision, use: BlockUse): VersionSource | undefined {
    const entry = this.directory.find(revision);
    return entry && this.#reader.loadVersion(entry, revision, use);
  }

  heldBlock(entry: BlockEntry): VersionBlock | undefined {
    return this.#reader.cache.getBlock(entry);
  }

  /** Reads a block from the database. Throws `DamagedDatabaseError`. */
  read(entry: BlockEntry): VersionBlock {
    return this.#reader.readBlock(entry);
  }

  /** Like `read`, on another thread. */
  fetch(entry: BlockEntry): Promise<VersionBlock> {
    return this.#reader.fetchBlock(entry);
  }

  /** Returns the versions on a block's dead list. Throws `DamagedDatabaseError`. */
  deadRevisionsOf(entry: BlockEntry): Revisions {
    return entry.dead === 0 ? [] : this.reads.take(deadListPiece(this.#backend, entry));
  }

  /** Holds a block that the database has, or that was added to its batch. */
  hold(block: VersionBlock): void {
    this.#reader.hold(block);
  }

  release(entry: BlockEntry): void {
    this.#reader.cache.deleteBlock(entry);
  }

  /**
   * Returns the block that contains `from`, or else the next block. Returns undefined after the
   * last block. Used for one-off scans, so the blocks that it reads are not cached. The search
   * begins in the scan's `previous` block, which is not read again unless it has changed.
   */
  blockFrom(from: Revision, previous?: VersionSource): VersionSource | undefined {
    const read = (entry: BlockEntry): VersionBlock =>
      previous instanceof VersionBlock && isBlockOf(entry, previous)
        ? previous
        : (this.heldBlock(entry) ?? this.read(entry));
    for (const source of this.#blocksFrom(from, read)) {
      if (compareRevisions(source.revisionAt(source.count - 1), from) >= 0) return source;
    }
    return undefined;
  }

  /**
   * Calls `visit` for all versions from revision `from`.`sub` to `to`, in order. None of them may be
   * dead. `visit` returns true to stop.
   */
  forEachBetween(
    { from, sub = 0, to }: { readonly from: number; readonly sub?: number; readonly to: number },
    visit: (revision: Revision, place: VersionLocation) => boolean | void,
  ): void {
    const first = { main: from, sub };
    for (const source of this.#blocksFrom(first, (entry) => this.#reader.loadBlock(entry))) {
      for (let at = firstPositionFrom(source, first); at < source.count; at++) {
        const revision = source.revisionAt(at);
        if (revision.main > to) return;
        if (visit(revision, { source, position: at }) === true) return;
      }
    }
  }

  /** Yields the last block that begins at or before `from`, and all later blocks. */
  *#blocksFrom(
    from: Revision,
    read: (entry: BlockEntry) => VersionBlock,
  ): Generator<VersionSource> {
    const { directory } = this;
    const pending = this.#countPendingUpTo(from);
    let entry = pending > 0 ? undefined : (directory.find(from) ?? directory.after(from));
    for (; entry; entry = directory.after(entry.first)) yield read(entry);
    for (let i = Math.max(0, pending - 1); i < this.#pending.length; i++) {
      yield (this.#pending[i] as PendingBlock).block; // The index is in range.
    }
  }

  // ── Within a dry run (disk-reads.ts) ─────────────────────────────────────────────────────────

  /** Asks for a version, or for its block. */
  want(revision: Revision): void {
    const entry = this.#pendingAt(revision) ? undefined : this.directory.find(revision);
    if (entry) this.#reader.wantVersion(entry, revision);
  }

  wantBlock(entry: BlockEntry): void {
    if (!this.heldBlock(entry)) this.reads.want(new BlockPiece(this.#backend, entry));
  }

  wantDeadList(entry: BlockEntry): void {
    if (entry.dead > 0) this.reads.want(deadListPiece(this.#backend, entry));
  }

  /** Asks for the blocks of about `bytes` from a revision on. */
  wantFrom(from: Revision, bytes: number): void {
    const { directory } = this;
    let entry = directory.find(from) ?? directory.after(from);
    // The read may begin at the end of the first block, and it looks into the block after its last.
    for (let left = bytes + (entry?.bytes ?? 0); entry; entry = directory.after(entry.first)) {
      this.wantBlock(entry);
      if (left < 0) return;
      left -= entry.bytes;
    }
  }

  /** Returns a block, and leaves it for the next `read`. */
  peek(entry: BlockEntry): VersionBlock {
    return this.heldBlock(entry) ?? this.reads.peek(new BlockPiece(this.#backend, entry));
  }
}

function isBlockOf({ first, checksum }: BlockEntry, block: VersionBlock): boolean {
  return compareRevisions(first, block.first) === 0 && checksum === block.checksum;
}

/** Returns the position of the first version at or after a revision. */
function firstPositionFrom(source: VersionSource, first: Revision): number {
  let [low, high] = [0, source.count];
  while (low < high) {
    const middle = (low + high) >> 1;
    if (compareRevisions(source.revisionAt(middle), first) < 0) low = middle + 1;
    else high = middle;
  }
  return low;
}

/** Returns new blocks with the versions from `from` up to `to`. */
function copyOf(
  source: VersionSource,
  { from, to, arena }: { readonly from: number; readonly to: number; readonly arena: BlockArena },
): VersionBlock[] {
  const copier = new BlockCopier(arena);
  for (let i = from; i < to; i++) copier.add(source, i);
  return copier.finish();
}

/** Returns the directory's entry for a block without dead versions. */
export function entryOf(block: VersionBlock, supersedes: boolean): BlockEntry {
  const { first, count, checksum, byteLength: bytes } = block;
  return { first, count, dead: 0, bytes, checksum, listChecksum: 0, supersedes };
}
