/**
 * Reads stored versions through the caches. A version is read alone: the table of its block has its
 * position and checksum. The whole block is read instead if:
 *
 * - the block is small, or has only one version;
 * - the reads follow the order of revisions (block-walk.ts);
 * - a quarter of the block's versions were missed recently;
 * - the disk is slow and the table is not in memory, because one wait is shorter than two.
 *
 * A dry run and the real work may choose differently, so a fetched piece of either kind comes first.
 */
import type { Backend } from "./backend.ts";
import { BlockCache, type BlockUse } from "./block-cache.ts";
import type { BlockDirectory } from "./block-directory.ts";
import { BlockPiece, TablePiece, VersionPiece } from "./block-pieces.ts";
import { BlockWalk } from "./block-walk.ts";
import type { BlockEntry } from "./directory-page.ts";
import type { Piece } from "./disk-reads.ts";
import type { Revision } from "./revision.ts";
import type { StoreLimits } from "./store-limits.ts";
import { TableCache } from "./table-cache.ts";
import { SMALL_BYTES } from "./unfinished-block.ts";
import { BlockTable, tableBytes, type VersionBlock, type VersionSource } from "./version-block.ts";

export class BlockReader {
  readonly cache: BlockCache;
  readBytes = 0;
  readonly #backend: Backend;
  readonly #directory: BlockDirectory;
  readonly #limits: StoreLimits;
  readonly #tables: TableCache;
  readonly #walk = new BlockWalk();

  constructor(backend: Backend, directory: BlockDirectory, limits: StoreLimits) {
    this.#backend = backend;
    this.#directory = directory;
    this.#limits = limits;
    this.cache = new BlockCache(limits.heldBytesMax);
    this.#tables = new TableCache(limits.tableCacheBytes);
  }

  /** Returns a version or its block, and holds it in memory for a while. Throws `DamagedDatabaseError`. */
  loadVersion(entry: BlockEntry, revision: Revision, use: BlockUse): VersionSource {
    const held = this.#findHeld(entry, revision);
    if (held) return held;
    const piece = this.#choosePiece(entry, revision);
    if (piece instanceof VersionPiece) {
      const version = this.#take(piece);
      this.cache.addVersion(version, use);
      return version;
    }
    const block = this.#take(piece);
    this.cache.addBlock(block, use);
    if (!this.#findTable(entry)) this.#keepTable(block);
    return block;
  }

  /** The dry run of `loadVersion`. */
  wantVersion(entry: BlockEntry, revision: Revision): void {
    if (this.#findHeld(entry, revision)) return;
    this.#directory.reads.want(this.#choosePiece(entry, revision));
  }

  /** Returns a block, and holds it in memory for a while. Throws `DamagedDatabaseError`. */
  loadBlock(entry: BlockEntry): VersionBlock {
    const held = this.cache.getBlock(entry);
    if (held) return held;
    const block = this.readBlock(entry);
    this.cache.addBlock(block, "change");
    return block;
  }

  readBlock(entry: BlockEntry): VersionBlock {
    return this.#take(new BlockPiece(this.#backend, entry));
  }

  async fetchBlock(entry: BlockEntry): Promise<VersionBlock> {
    const block = await new BlockPiece(this.#backend, entry).fetch();
    if (this.#isLarge && !this.#findTable(entry)) this.#keepTable(block);
    return block;
  }

  /** Holds a new block, which the directory must list already. */
  hold(block: VersionBlock): void {
    this.cache.addBlock(block, "change");
    if (this.#isLarge) this.#keepTable(block);
  }

  /**
   * Whether the store keeps the tables of all blocks that it writes or verifies. The kernel's cache
   * holds a smaller store, so its tables are cheap to read when they are needed.
   */
  get #isLarge(): boolean {
    return this.#directory.bytes > this.#limits.tableCacheBytes;
  }

  #findHeld(entry: BlockEntry, revision: Revision): VersionSource | undefined {
    this.#walk.moveTo(entry, revision);
    return this.cache.getBlock(entry) ?? this.cache.getVersion(revision);
  }

  #choosePiece(entry: BlockEntry, revision: Revision): BlockPiece | VersionPiece {
    const { reads } = this.#directory;
    const block = new BlockPiece(this.#backend, entry);
    if (!hasParts(entry.count, entry.bytes)) return block;
    const table = this.#findTable(entry);
    const version = table && new VersionPiece(this.#backend, entry, table, revision);
    if (version && reads.has(version)) return version;
    if (reads.has(block) || this.#walk.isSequential) return block;
    if (this.cache.countMiss(entry, revision)) return block;
    if (version) return version;
    if (reads.isSlow) return block;
    const read = this.#take(new TablePiece(this.#backend, entry));
    this.#keepTable(read, entry.bytes);
    return new VersionPiece(this.#backend, entry, read, revision);
  }

  #findTable({ tableAt, count, first }: BlockEntry): BlockTable | undefined {
    const bytes = tableAt === undefined ? undefined : this.#tables.get(tableAt, tableBytes(count));
    return bytes && new BlockTable(bytes, first);
  }

  #keepTable(table: BlockTable, blockBytes: number = table.bytes.length): void {
    if (!hasParts(table.count, blockBytes)) return;
    const bytes = table.bytes.subarray(-tableBytes(table.count));
    const position = this.#tables.add(bytes, this.#directory.bytes);
    if (position !== undefined) this.#directory.setTableAt(table, position);
  }

  #take<Content>(piece: Piece<Content>): Content {
    const content = this.#directory.reads.take(piece);
    this.readBytes += piece.bytes;
    return content;
  }
}

/** Whether versions of a block are read alone. Small blocks are in LevelDB, which reads no parts. */
function hasParts(count: number, bytes: number): boolean {
  return count > 1 && bytes >= SMALL_BYTES;
}
