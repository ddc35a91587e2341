/**
 * The references to blocks by key, in memory. It is a sorted list in chunks, outside the heap,
 * because a store can have millions of blocks. A row takes 24 bytes:
 *
 *     main (8) | sub | file | offset | length
 */
import { revisionOfKey } from "../mvcc/revision.ts";
import { type BlockReference, isBlockKey } from "./block-reference.ts";

/** The numbers of 32 bits in a row. The first three are its key. */
const WORDS = 6;
const KEY_WORDS = 3;
const CHUNK_ROWS_MAX = 256;
const TWO_32 = 2 ** 32;

interface Chunk {
  words: Uint32Array;
  count: number;
}

export class ReferenceMap {
  /** Only a sole chunk may be empty. */
  readonly #chunks: Chunk[] = [{ words: new Uint32Array(WORDS), count: 0 }];
  /** The key of the last search, and its place. The row is the first one that is not before the key. */
  readonly #key = new Uint32Array(KEY_WORDS);
  #index = 0;
  #row = 0;

  get(key: Uint8Array): BlockReference | undefined {
    if (!isBlockKey(key) || !this.#search(key)) return undefined;
    const { words } = this.#chunk;
    const at = this.#row * WORDS + KEY_WORDS;
    // The search has found the row.
    const file = words[at] as number;
    return { file, offset: words[at + 1] as number, length: words[at + 2] as number };
  }

  set(key: Uint8Array, { file, offset, length }: BlockReference): void {
    if (!this.#search(key)) this.#insertRow();
    this.#chunk.words.set([file, offset, length], this.#row * WORDS + KEY_WORDS);
  }

  delete(key: Uint8Array): void {
    if (!this.#search(key)) return;
    const chunk = this.#chunk;
    chunk.words.copyWithin(this.#row * WORDS, (this.#row + 1) * WORDS, chunk.count * WORDS);
    chunk.count--;
    if (chunk.count === 0 && this.#chunks.length > 1) this.#chunks.splice(this.#index, 1);
    else if (4 * chunk.count * WORDS < chunk.words.length) resize(chunk);
  }

  get #chunk(): Chunk {
    return this.#chunks[this.#index] as Chunk; // A search leaves the index in range.
  }

  #insertRow(): void {
    if (this.#chunk.count === CHUNK_ROWS_MAX) this.#split();
    const chunk = this.#chunk;
    if (chunk.count * WORDS === chunk.words.length) resize(chunk);
    chunk.words.copyWithin((this.#row + 1) * WORDS, this.#row * WORDS, chunk.count * WORDS);
    chunk.words.set(this.#key, this.#row * WORDS);
    chunk.count++;
  }

  /** Most blocks come after all others. They begin a new chunk, so that the old one stays full. */
  #split(): void {
    const chunk = this.#chunk;
    const kept = this.#row === chunk.count ? chunk.count : chunk.count / 2;
    const rest = { words: chunk.words.slice(kept * WORDS), count: chunk.count - kept };
    this.#chunks.splice(this.#index + 1, 0, rest);
    chunk.count = kept;
    if (this.#row < kept) return;
    this.#index++;
    this.#row -= kept;
  }

  /** Returns whether the key has a row. */
  #search(key: Uint8Array): boolean {
    const { main, sub } = revisionOfKey(key);
    this.#key[0] = main / TWO_32;
    this.#key[1] = main;
    this.#key[2] = sub;
    let low = 1;
    for (let high = this.#chunks.length; low < high;) {
      this.#index = (low + high) >> 1;
      if (this.#compareRow(0) <= 0) low = this.#index + 1;
      else high = this.#index;
    }
    this.#index = low - 1;
    const { count } = this.#chunk;
    this.#row = 0;
    for (let high = count; this.#row < high;) {
      const middle = (this.#row + high) >> 1;
      if (this.#compareRow(middle) < 0) this.#row = middle + 1;
      else high = middle;
    }
    return this.#row < count && this.#compareRow(this.#row) === 0;
  }

  /** Negative if a row of the current chunk comes before the searched key. */
  #compareRow(row: number): number {
    const { words } = this.#chunk;
    for (let i = 0; i < KEY_WORDS; i++) {
      const order = (words[row * WORDS + i] as number) - (this.#key[i] as number); // The row exists.
      if (order !== 0) return order;
    }
    return 0;
  }
}

/** Gives a chunk room for about twice its rows. */
function resize(chunk: Chunk): void {
  const words = new Uint32Array(Math.min(2 * chunk.count + 1, CHUNK_ROWS_MAX) * WORDS);
  words.set(chunk.words.subarray(0, chunk.count * WORDS));
  chunk.words = words;
}
