/**
 * Reads the pages of runs, verifies their checksums, and caches them. A look-up needs a branch of every
 * run, but only one leaf. So leaves get only the space that branches leave.
 */
import { crc32c } from "@sagong/base";
import type { IndexFiles } from "../backend.ts";
import { DamagedDatabaseError } from "../damaged-database-error.ts";
import { DiskReads, type Piece } from "../disk-reads.ts";
import { type CachedItem, PageCache } from "../page-cache.ts";
import { Branch, type PagePointer } from "./branch.ts";

/** Approximate memory of a cached page besides its bytes. */
const PAGE_OVERHEAD_BYTES = 300;
const BRANCHES_SHARE_MAX = 7 / 8;

/** The cache's view of a page. The page itself hangs on its pointer. */
class CachedPage implements CachedItem {
  readonly file: number;
  readonly cachedBytes: number;
  readonly #pointer: PagePointer;

  constructor(file: number, pointer: PagePointer) {
    this.file = file;
    this.#pointer = pointer;
    this.cachedBytes = pointer.length + PAGE_OVERHEAD_BYTES + (pointer.branch?.decodedBytes ?? 0);
  }

  get isUsed(): boolean {
    return this.#pointer.isUsed;
  }

  set isUsed(isUsed: boolean) {
    this.#pointer.isUsed = isUsed;
  }

  onEvicted(): void {
    this.#pointer.leaf = undefined;
    this.#pointer.branch = undefined;
  }
}

export class RunPages {
  reads: DiskReads = new DiskReads();
  readonly #files: IndexFiles;
  readonly #cacheBytes: number;
  readonly #branches: PageCache<PagePointer, CachedPage>;
  readonly #leaves: PageCache<PagePointer, CachedPage>;

  constructor(files: IndexFiles, cacheBytes: number) {
    this.#files = files;
    this.#cacheBytes = cacheBytes;
    this.#branches = new PageCache(BRANCHES_SHARE_MAX * cacheBytes);
    this.#leaves = new PageCache(cacheBytes);
  }

  branch(file: number, pointer: PagePointer): Branch {
    pointer.isUsed = pointer.branch !== undefined;
    if (pointer.branch) return pointer.branch;
    const branch = new Branch(this.reads.take(this.#pieceOf(file, pointer)));
    pointer.branch = branch;
    this.#branches.set(pointer, new CachedPage(file, pointer));
    return branch;
  }

  leaf(file: number, pointer: PagePointer): Uint8Array {
    pointer.isUsed = pointer.leaf !== undefined;
    if (pointer.leaf) return pointer.leaf;
    const leaf = this.reads.take(this.#pieceOf(file, pointer));
    pointer.leaf = leaf;
    this.#leaves.resize(this.#cacheBytes - this.#branches.bytes);
    this.#leaves.set(pointer, new CachedPage(file, pointer));
    return leaf;
  }

  wantLeaf(file: number, pointer: PagePointer): void {
    if (!pointer.leaf) this.reads.want(this.#pieceOf(file, pointer));
  }

  /** Reads a page from its file. Throws `DamagedDatabaseError`. */
  read(file: number, pointer: PagePointer): Uint8Array {
    return checkPage(file, pointer, this.#files.read(file, pointer));
  }

  #pieceOf(file: number, pointer: PagePointer): Piece<Uint8Array> {
    return {
      id: `index ${file} ${pointer.offset} ${pointer.checksum | 0}`,
      bytes: pointer.length,
      read: () => this.read(file, pointer),
      fetch: async () => checkPage(file, pointer, await this.#files.fetch(file, pointer)),
    };
  }

  forget(files: readonly number[]): void {
    for (const cache of [this.#branches, this.#leaves]) {
      cache.deleteWhere(({ file }) => files.includes(file));
    }
  }
}

/** Returns the bytes. Throws `DamagedDatabaseError` if they are not those of the pointer. */
export function checkPage(
  file: number,
  { offset, length, checksum }: Pick<PagePointer, "offset" | "length" | "checksum">,
  bytes: Uint8Array,
): Uint8Array {
  if (bytes.length === length && crc32c(bytes) === checksum) return bytes;
  throw new DamagedDatabaseError(`the page at offset ${offset} of index file ${file} is damaged`);
}
