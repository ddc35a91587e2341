/**
 * Reads the buckets of a bbolt file. Memory holds one page for each level of the tree. Nothing in
 * the file is trusted: each page must have the expected id, its elements must lie within it, and
 * its keys must be in order. Otherwise the file is refused with `DamagedFileError`. bbolt has
 * checksums only for the meta pages, so the caller must check the content of the values.
 */
import { compareBytes, decodeUtf8 } from "@sagong/base";
import { DamagedFileError } from "./damaged-file-error.ts";
import { type Meta, META_BYTES, readMeta } from "./meta-page.ts";
import {
  BUCKET_BYTES,
  ELEMENT_BUCKET,
  ELEMENT_BYTES,
  getUint64,
  PAGE_BRANCH,
  PAGE_HEAD_BYTES,
  PAGE_LEAF,
  type PageHead,
  readPageHead,
  viewOf,
} from "./page-format.ts";

/** A file that can be read at any position. */
export interface FileBytes {
  /** Excludes bytes that are not part of the database, like a hash at the end. */
  readonly sizeBytes: number;
  /** Returns exactly `length` bytes. Never called for bytes after the end. */
  read(offset: number, length: number): Uint8Array;
}

/** A pair, and the offset of its element in the file. */
export type FoundPair = readonly [key: Uint8Array, value: Uint8Array, offset: number];

/** A page with its overflow pages, or an inline page within a value. */
interface Page {
  readonly head: PageHead;
  readonly bytes: Uint8Array;
  readonly offset: number;
}

/** bbolt uses the page size of the operating system: usually 4 KiB, but up to 64 KiB on some machines. */
const PAGE_BYTES_MIN = 1024;
const PAGE_BYTES_MAX = 64 * 1024;
/**
 * Maximum depth of a tree. With pages of 4 KiB and revisions as keys, a file of several terabytes
 * has a depth of six.
 */
const DEPTH_MAX = 32;

export class BoltDatabase {
  readonly #file: FileBytes;
  readonly #meta: Meta;
  readonly #buckets = new Map<string, Page | number>();

  /** Throws `DamagedFileError`. */
  constructor(file: FileBytes) {
    this.#file = file;
    this.#meta = findMeta(file);
    for (const { key, value, isBucket, offset } of this.#elements(this.#meta.root)) {
      if (!isBucket) throw new DamagedFileError(offset, "a pair stands among the buckets");
      this.#buckets.set(decodeUtf8(key), bucketAt(value, offset));
    }
  }

  /** The size of the pages that bbolt reports as used. */
  get sizeBytes(): number {
    return this.#meta.pages * this.#meta.pageBytes;
  }

  /** The names in ascending order. */
  get bucketNames(): readonly string[] {
    return [...this.#buckets.keys()];
  }

  /**
   * Yields all pairs in the order of their keys. The returned views stay valid. Yields nothing if
   * the bucket does not exist.
   */
  *pairs(name: string): Generator<FoundPair> {
    const bucket = this.#buckets.get(name);
    if (bucket === undefined) return;
    for (const { key, value, isBucket, offset } of this.#elements(bucket)) {
      if (isBucket) throw new DamagedFileError(offset, `a bucket stands in the bucket "${name}"`);
      yield [key, value, offset];
    }
  }

  *#elements(root: Page | number): Generator<LeafElement> {
    let last: Uint8Array | undefined;
    let pagesLeft = this.#meta.pages;
    // A stack of the pages that remain to be visited. The next page is the last one.
    const waiting: { readonly page: Page | number; readonly depth: number }[] = [
      { page: root, depth: 1 },
    ];
    for (let next = waiting.pop(); next; next = waiting.pop()) {
      const { depth } = next;
      const page = typeof next.page === "number" ? this.#readPage(next.page) : next.page;
      // Empty pages have no keys, so the key order check cannot detect repeated visits to such a
      // page.
      if (typeof next.page === "number") pagesLeft -= 1 + page.head.overflow;
      if (pagesLeft < 0) throw new DamagedFileError(page.offset, "its tree uses pages twice");
      if (page.head.flags === PAGE_BRANCH) {
        if (depth >= DEPTH_MAX) {
          throw new DamagedFileError(page.offset, `its tree is deeper than ${DEPTH_MAX} pages`);
        }
        const children = branchElements(page);
        for (const child of children.toReversed()) waiting.push({ page: child, depth: depth + 1 });
        continue;
      }
      for (const element of leafElements(page)) {
        if (last && compareBytes(last, element.key) >= 0) {
          throw new DamagedFileError(element.offset, "its keys are not in order");
        }
        last = element.key;
        yield element;
      }
    }
  }

  #readPage(id: number): Page {
    const { pageBytes, pages } = this.#meta;
    const offset = id * pageBytes;
    if (id < 2 || id >= pages) {
      throw new DamagedFileError(offset, `page ${id} is asked for, expected 2 to ${pages - 1}`);
    }
    const head = readPageHead(viewOf(this.#file.read(offset, PAGE_HEAD_BYTES)));
    if (head.id !== id) {
      throw new DamagedFileError(offset, `the page says that it is ${head.id}, expected ${id}`);
    }
    if (head.flags !== PAGE_LEAF && head.flags !== PAGE_BRANCH) {
      throw new DamagedFileError(offset, `the page has flags ${head.flags}, expected 1 or 2`);
    }
    if (id + head.overflow >= pages) {
      throw new DamagedFileError(offset, `${head.overflow} pages more pass the database's end`);
    }
    return { head, offset, bytes: this.#file.read(offset, (head.overflow + 1) * pageBytes) };
  }
}

/** Returns the newer valid meta page. */
function findMeta(file: FileBytes): Meta {
  const first = metaAt(file, 0);
  // If the first meta page is damaged, the page size is unknown, so all possible sizes are tried.
  const sizes: number[] = [];
  for (let bytes = PAGE_BYTES_MIN; bytes <= PAGE_BYTES_MAX; bytes *= 2) sizes.push(bytes);
  const offsets = typeof first === "string" ? sizes : [first.pageBytes];
  const second = offsets
    .map((offset) => metaAt(file, offset))
    .find((meta) => typeof meta !== "string");
  const [meta] = [first, second]
    .filter((one) => one !== undefined && typeof one !== "string")
    .toSorted((a, b) => b.transaction - a.transaction);
  if (!meta) {
    const why = typeof first === "string" ? first : "no page says where everything is";
    throw new DamagedFileError(
      undefined,
      `this is no backup, expected a file of "sagong kv snapshot save" or "etcdctl snapshot save" (${why})`,
    );
  }
  const { pageBytes, pages } = meta;
  if (!sizes.includes(pageBytes)) {
    throw new DamagedFileError(0, `it has pages of ${pageBytes} bytes, expected 1 to 64 KiB`);
  }
  const needed = pages * pageBytes;
  if (needed > file.sizeBytes) {
    const why = `it ends here, expected ${needed} bytes (${pages} pages)`;
    throw new DamagedFileError(file.sizeBytes, why);
  }
  return meta;
}

function metaAt(file: FileBytes, offset: number): Meta | string {
  const end = offset + PAGE_HEAD_BYTES + META_BYTES;
  if (end > file.sizeBytes) return `it has ${file.sizeBytes} bytes`;
  return readMeta(file.read(offset + PAGE_HEAD_BYTES, META_BYTES));
}

/** Returns the id of the bucket's root page, or the page itself if it is inline. */
function bucketAt(value: Uint8Array, offset: number): Page | number {
  if (value.length < BUCKET_BYTES) {
    throw new DamagedFileError(offset, `a bucket has ${value.length} bytes`);
  }
  const root = getUint64(viewOf(value), 0);
  if (root !== 0) return root;
  const bytes = value.subarray(BUCKET_BYTES);
  if (bytes.length < PAGE_HEAD_BYTES) {
    throw new DamagedFileError(offset, `an inline bucket has ${value.length} bytes`);
  }
  const head = readPageHead(viewOf(bytes));
  if (head.flags !== PAGE_LEAF) {
    throw new DamagedFileError(offset, `an inline bucket has flags ${head.flags}, expected 2`);
  }
  return { head, bytes, offset };
}

interface LeafElement {
  readonly key: Uint8Array;
  readonly value: Uint8Array;
  readonly isBucket: boolean;
  /** Offset of the element in the file. */
  readonly offset: number;
}

function* leafElements(page: Page): Generator<LeafElement> {
  const view = elementsOf(page);
  for (let i = 0; i < page.head.count; i++) {
    const at = PAGE_HEAD_BYTES + i * ELEMENT_BYTES;
    const start = at + view.getUint32(at + 4, true);
    const keyEnd = start + view.getUint32(at + 8, true);
    const end = keyEnd + view.getUint32(at + 12, true);
    const offset = page.offset + at;
    if (end > page.bytes.length) {
      throw new DamagedFileError(offset, "a pair passes the end of its page");
    }
    yield {
      key: page.bytes.subarray(start, keyEnd),
      value: page.bytes.subarray(keyEnd, end),
      isBucket: (view.getUint32(at, true) & ELEMENT_BUCKET) !== 0,
      offset,
    };
  }
}

function branchElements(page: Page): number[] {
  const view = elementsOf(page);
  const children: number[] = [];
  for (let i = 0; i < page.head.count; i++) {
    children.push(getUint64(view, PAGE_HEAD_BYTES + i * ELEMENT_BYTES + 8));
  }
  return children;
}

function elementsOf({ head, bytes, offset }: Page): DataView {
  if (PAGE_HEAD_BYTES + head.count * ELEMENT_BYTES > bytes.length) {
    throw new DamagedFileError(offset, `the page has no room for its ${head.count} elements`);
  }
  return viewOf(bytes);
}
