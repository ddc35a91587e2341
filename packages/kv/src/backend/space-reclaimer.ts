/** Frees the space of deleted pairs: it empties sparse block files, and merges LevelDB's tables. */
import type { BlockMove, DatabaseFolder } from "./database-folder.ts";
import { bufferedBytesMax, type OpenFolderOptions } from "./open-folder.ts";

/** The backend, as the reclaimer sees it. */
interface ReclaimedBackend {
  folder(): DatabaseFolder;
  /** Whether the database is being closed or replaced. */
  isEnding(): boolean;
  flush(): Promise<void>;
  /** Returns false if the database is about to be closed. */
  move(moves: readonly BlockMove[]): Promise<boolean>;
  mergeTables(): Promise<void>;
}

/**
 * LevelDB's tables are merged as a whole only if they are small, or if the writes since the last
 * time amount to this share of them. Otherwise each compaction would cost as much as the store is large.
 */
const REWRITTEN_SHARE = 1 / 4;
const SMALL_TABLE_BYTES = 16 * 1024 * 1024;

export class SpaceReclaimer {
  /** Bytes that LevelDB has received since its tables were merged. */
  unmergedBytes = 0;
  readonly #backend: ReclaimedBackend;
  readonly #options: OpenFolderOptions;
  #moving: Promise<void> = Promise.resolve();

  constructor(backend: ReclaimedBackend, options: OpenFolderOptions) {
    this.#backend = backend;
    this.#options = options;
  }

  /** Resolves when the moves that were asked for have ended. Their errors go to the callers of `reclaim`. */
  waitForMoves(): Promise<void> {
    return this.#moving.catch(() => {});
  }

  async reclaim(): Promise<void> {
    const backend = this.#backend;
    if (backend.isEnding()) return;
    this.#moving = this.waitForMoves().then(() => this.#moveLiveBlocks());
    await this.#moving;
    if (backend.isEnding()) return;
    const tableBytes = await backend.folder().tableBytes();
    const roomBytes = await this.#measureCureBytes();
    if (backend.isEnding()) return;
    const isCheap =
      tableBytes <= SMALL_TABLE_BYTES || this.unmergedBytes >= REWRITTEN_SHARE * tableBytes;
    if (!isCheap && !this.#options.space?.isShort) return;
    // LevelDB merges a few tables at a time, and each has about the size of its buffer.
    if (roomBytes < Math.min(tableBytes, 2 * bufferedBytesMax(this.#options))) return;
    this.unmergedBytes = 0;
    await backend.mergeTables();
  }

  /** Each round copies only as much as fits on the disk, and then frees space for the next round. */
  async #moveLiveBlocks(): Promise<void> {
    const backend = this.#backend;
    // The first flush includes the most recent deletions. Later ones remove the emptied files.
    await backend.flush();
    const folder = backend.folder();
    let left = folder.sparseFiles(Infinity).size;
    while (left > 0 && !backend.isEnding()) {
      const files = folder.sparseFiles(await this.#measureCureBytes());
      if (files.size === 0) return;
      for await (const moves of folder.readLiveBlocks(files)) {
        if (this.#options.space?.isExhausted || !(await backend.move(moves))) return;
      }
      await backend.flush();
      left -= files.size;
    }
  }

  async #measureCureBytes(): Promise<number> {
    const { space } = this.#options;
    await space?.measure();
    return space?.cureBytesMax ?? Infinity;
  }
}
