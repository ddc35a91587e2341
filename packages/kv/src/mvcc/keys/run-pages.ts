/** Reads the pages of runs, verifies their checksums, and keeps them in a cache of fixed size. */
import { crc32c } from "@sagong/base";
import { IndexBranch, IndexChildren, type IndexPagePointer } from "../../gen/store.js";
import type { IndexFiles } from "../backend.js";
import { toBinaryString } from "../binary-string.js";
import { DamagedDatabaseError } from "../damaged-database-error.js";
import { type CachedItem, PageCache } from "../page-cache.js";
import { compareRevisions, type Revision } from "../revision.js";

export interface PagePointer extends Omit<IndexPagePointer, "key"> {
  readonly key: string;
}

/** Approximate memory of a cached page besides its bytes. */
const PAGE_OVERHEAD_BYTES = 300;
/** Decoded children take about this many times their encoded size. */
const DECODED_FACTOR = 5;

export class Branch {
  /** 1 if the children are leaves. */
  readonly height: number;
  readonly filter: Uint8Array;
  readonly #encoded: Uint8Array;
  #children: readonly PagePointer[] | undefined;

  constructor(bytes: Uint8Array) {
    const { height, filter, children } = IndexBranch.decode(bytes);
    this.height = height;
    this.filter = filter;
    this.#encoded = children;
  }

  get decodedBytes(): number {
    return DECODED_FACTOR * this.#encoded.length;
  }

  get children(): readonly PagePointer[] {
    this.#children ??= IndexChildren.decode(this.#encoded).pointers.map(toPagePointer);
    return this.#children;
  }

  /** `index` must come from this branch. */
  childAt(index: number): PagePointer {
    return this.children[index] as PagePointer;
  }

  /** Returns the index of the child that would hold an entry with this key and revision. */
  indexFor(key: string, revision: Revision): number {
    const { children } = this;
    let low = 1;
    let high = children.length;
    while (low < high) {
      const middle = (low + high) >> 1;
      const child = children[middle] as PagePointer; // The index is in range.
      const isBefore = child.key === key ? compareRevisions(child, revision) <= 0 : child.key < key;
      if (isBefore) low = middle + 1;
      else high = middle;
    }
    return low - 1;
  }
}

interface CachedPage extends CachedItem {
  readonly file: number;
  readonly offset: number;
  readonly bytes: Uint8Array;
  readonly branch: Branch | undefined;
}

export class RunPages {
  readonly #files: IndexFiles;
  /** The key is the page's checksum as a small integer. Pages with equal keys replace each other. */
  readonly #cache: PageCache<number, CachedPage>;

  constructor(files: IndexFiles, cacheBytes: number) {
    this.#files = files;
    this.#cache = new PageCache(cacheBytes);
  }

  branch(file: number, pointer: PagePointer): Branch {
    const cached = this.#cached(file, pointer)?.branch;
    if (cached) return cached;
    const bytes = this.read(file, pointer);
    const branch = new Branch(bytes);
    this.#keep(pointer, { file, bytes, branch });
    return branch;
  }

  leaf(file: number, pointer: PagePointer): Uint8Array {
    const cached = this.#cached(file, pointer);
    if (cached) return cached.bytes;
    const bytes = this.read(file, pointer);
    this.#keep(pointer, { file, bytes, branch: undefined });
    return bytes;
  }

  /** Like `leaf`, for a scan that must not displace other pages. */
  leafOnce(file: number, pointer: PagePointer): Uint8Array {
    return this.#cached(file, pointer)?.bytes ?? this.read(file, pointer);
  }

  /** Reads a page from its file. Throws `DamagedDatabaseError`. */
  read(file: number, pointer: PagePointer): Uint8Array {
    const bytes = this.#files.read(file, pointer);
    if (bytes.length === pointer.length && crc32c(bytes) === pointer.checksum) return bytes;
    throw new DamagedDatabaseError(
      `the page at offset ${pointer.offset} of index file ${file} is damaged`,
    );
  }

  forget(file: number): void {
    this.#cache.deleteWhere((page) => page.file === file);
  }

  #cached(file: number, { checksum, offset }: PagePointer): CachedPage | undefined {
    const page = this.#cache.get(checksum | 0);
    return page?.file === file && page.offset === offset ? page : undefined;
  }

  #keep(
    { checksum, offset }: PagePointer,
    { file, bytes, branch }: Pick<CachedPage, "file" | "bytes" | "branch">,
  ): void {
    const cachedBytes = bytes.length + PAGE_OVERHEAD_BYTES + (branch?.decodedBytes ?? 0);
    this.#cache.set(checksum | 0, { file, offset, bytes, branch, cachedBytes, isUsed: false });
  }
}

export function toPagePointer(pointer: IndexPagePointer): PagePointer {
  const { main, sub, offset, length, checksum, keys, keyBytes, hasLeases } = pointer;
  const key = toBinaryString(pointer.key);
  return { key, main, sub, offset, length, checksum, keys, keyBytes, hasLeases };
}
