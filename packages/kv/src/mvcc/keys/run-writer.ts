/**
 * Writes sorted entries into a new run. A run is a tree of pages in one file. Each page is written
 * before its parent, so the writer holds only one unfinished page per height.
 *
 *     leaf | leaf | … | branch with filter | leaf | … | branch with filter | … | root
 *
 * A pointer holds the checksum of its page, so the root's pointer covers the whole run.
 */
import { crc32c, EMPTY_BYTES } from "@sagong/base";
import { IndexBranch, IndexChildren, IndexPagePointer, type IndexRun } from "../../gen/store.ts";
import type { StoreLimits } from "../store-limits.ts";
import { type EntryFields, keyCountChange } from "./index-entry.ts";
import { KeyBytes } from "./key-bytes.ts";
import { buildFilter } from "./key-filter.ts";
import { hashOfKey } from "./key-hash.ts";
import { LeafWriter } from "./leaf-writer.ts";

/** The part of a pointer that does not depend on the page's place in the file. */
type PageSummary = Omit<IndexPagePointer, "offset" | "length" | "checksum">;

/** Pages are passed to the file in chunks. The chunks grow, so that a small run needs little memory. */
const CHUNK_BYTES_MIN = 8 * 1024;
const CHUNK_BYTES_MAX = 256 * 1024;
/** A branch ends early if its keys are this long together. */
const BRANCH_KEY_BYTES_MAX = 64 * 1024;

export class RunWriter {
  /** The finished parts of the file. The caller takes them, and appends them. */
  readonly chunks: Uint8Array[] = [];
  readonly #file: number;
  readonly #limits: StoreLimits;
  readonly #leaf = new LeafWriter();
  #leafStart: Pick<PageSummary, "key" | "main" | "sub"> = { key: EMPTY_BYTES, main: 0, sub: 0 };
  #leafKeys = 0;
  #leafKeyBytes = 0;
  #leafHasLeases = false;
  /** The children of the unfinished branches, from the lowest branch. */
  readonly #branches: IndexPagePointer[][] = [[]];
  /** The hashes of the keys below the lowest unfinished branch. */
  #hashes: number[] = [];
  readonly #key = new KeyBytes();
  /** Bytes that `#key` has in common with the key of the last entry. */
  #common = 0;
  #chunk = new Uint8Array(0);
  #chunkLength = 0;
  #offset = 0;
  #entries = 0;
  #firstRevision = Infinity;
  #lastRevision = 0;

  constructor(file: number, limits: StoreLimits) {
    this.#file = file;
    this.#limits = limits;
  }

  /** Sets the key of the next entries. Its first `shared` bytes are known to equal those of the key before. */
  setKey({ bytes, length }: KeyBytes, shared: number): void {
    this.#common = Math.min(this.#common, this.#key.setRest(shared, bytes, shared, length));
  }

  add(entry: EntryFields): void {
    const { main } = entry;
    const key = this.#key;
    const common = this.#common;
    const isNewKey = this.#entries++ === 0 || common < key.length;
    if (this.#leaf.length === 0) {
      // The shortest text that separates the key from the previous one is enough.
      this.#leafStart = isNewKey
        ? { key: key.bytes.slice(0, Math.min(common + 1, key.length)), main: 0, sub: 0 }
        : { key: key.bytes.slice(0, key.length), main, sub: entry.sub };
    }
    if (isNewKey || this.#hashes.length === 0) this.#hashes.push(hashOfKey(key));
    this.#common = key.length;
    this.#leaf.add(key, common, entry);
    const change = keyCountChange(entry);
    this.#leafKeys += change;
    this.#leafKeyBytes += change * key.length;
    if (entry.lease !== 0n) this.#leafHasLeases = true;
    if (main < this.#firstRevision) this.#firstRevision = main;
    if (main > this.#lastRevision) this.#lastRevision = main;
    if (this.#leaf.length >= this.#limits.leafBytes) this.#finishLeaf();
  }

  /** Returns undefined if there was no entry. There is no chunk then. */
  finish(): IndexRun | undefined {
    if (this.#entries === 0) return undefined;
    if (this.#leaf.length > 0) this.#finishLeaf();
    let root: IndexPagePointer | undefined;
    for (const [level, children] of this.#branches.entries()) {
      const isTop = level > 0 && level === this.#branches.length - 1;
      if (isTop && children.length === 1) [root] = children;
      else if (children.length > 0) this.#finishBranch(level);
    }
    this.#flushChunk();
    const revisions = { firstRevision: this.#firstRevision, lastRevision: this.#lastRevision };
    return { file: this.#file, entries: this.#entries, ...revisions, root };
  }

  #finishLeaf(): void {
    const pointer = this.#writePage(this.#leaf.finish(), {
      ...this.#leafStart,
      keys: this.#leafKeys,
      keyBytes: this.#leafKeyBytes,
      hasLeases: this.#leafHasLeases,
    });
    this.#leafKeys = 0;
    this.#leafKeyBytes = 0;
    this.#leafHasLeases = false;
    this.#addChild(0, pointer);
  }

  #addChild(level: number, pointer: IndexPagePointer): void {
    const children = (this.#branches[level] ??= []);
    children.push(pointer);
    const keyBytes = children.reduce((sum, { key }) => sum + key.length, 0);
    const isLong = children.length >= 2 && keyBytes >= BRANCH_KEY_BYTES_MAX;
    if (isLong || children.length >= this.#limits.branchChildren) this.#finishBranch(level);
  }

  #finishBranch(level: number): void {
    const pointers = this.#branches[level]?.splice(0) ?? [];
    const filter = level === 0 ? buildFilter(this.#hashes) : EMPTY_BYTES;
    if (level === 0) this.#hashes = [];
    const children = IndexChildren.encode({ pointers });
    const { key, main, sub } = pointers[0] as IndexPagePointer; // Callers finish no empty branch.
    const pointer = this.#writePage(IndexBranch.encode({ height: level + 1, filter, children }), {
      key,
      main,
      sub,
      keys: pointers.reduce((sum, { keys }) => sum + keys, 0),
      keyBytes: pointers.reduce((sum, { keyBytes }) => sum + keyBytes, 0),
      hasLeases: pointers.some(({ hasLeases }) => hasLeases),
    });
    this.#addChild(level + 1, pointer);
  }

  #writePage(page: Uint8Array, summary: PageSummary): IndexPagePointer {
    const { length } = page;
    const offset = this.#offset;
    if (this.#chunkLength + length > this.#chunk.length) {
      this.#flushChunk();
      const usual = Math.min(Math.max(offset, CHUNK_BYTES_MIN), CHUNK_BYTES_MAX);
      this.#chunk = new Uint8Array(Math.max(length, usual));
    }
    this.#chunk.set(page, this.#chunkLength);
    this.#chunkLength += length;
    this.#offset += length;
    return IndexPagePointer.create({ ...summary, offset, length, checksum: crc32c(page) });
  }

  #flushChunk(): void {
    if (this.#chunkLength === 0) return;
    this.chunks.push(this.#chunk.subarray(0, this.#chunkLength));
    this.#chunkLength = 0;
  }
}
