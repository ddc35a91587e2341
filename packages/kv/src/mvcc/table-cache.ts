/**
 * The tables of blocks, one after another in a few large arrays. A store can have millions of
 * tables, and as objects they would keep the garbage collector busy. The directory remembers the
 * position of each table. The oldest array is dropped first.
 */
const SEGMENT_BYTES_MAX = 128 * 1024;
const SEGMENTS_MIN = 4;
/** Tables of removed blocks stay until their array is dropped. So the cache is limited to this share of all blocks. */
const STORE_SHARE = 1 / 8;

export class TableCache {
  readonly #bytesMax: number;
  readonly #segmentBytes: number;
  readonly #segments: Uint8Array[] = [];
  /** The number of the oldest segment. It begins with 1, so that no position is 0. */
  #first = 1;
  /** The free space at the end of the newest segment. */
  #freeBytes = 0;

  constructor(bytesMax: number) {
    this.#bytesMax = bytesMax;
    this.#segmentBytes = Math.min(SEGMENT_BYTES_MAX, Math.ceil(bytesMax / SEGMENTS_MIN));
  }

  /** Returns undefined if the table has been dropped. The bytes never change. */
  get(position: number, length: number): Uint8Array | undefined {
    const number = Math.floor(position / this.#segmentBytes);
    if (number < this.#first) return undefined;
    const start = position - number * this.#segmentBytes;
    return this.#segments[number - this.#first]?.subarray(start, start + length);
  }

  /** Copies a table, and returns its position. Returns undefined if it is too large. */
  add(table: Uint8Array, storeBytes: number): number | undefined {
    if (table.length > this.#segmentBytes) return undefined;
    if (table.length > this.#freeBytes) this.#addSegment(storeBytes);
    const start = this.#segmentBytes - this.#freeBytes;
    this.#segments.at(-1)?.set(table, start);
    this.#freeBytes -= table.length;
    return (this.#first + this.#segments.length - 1) * this.#segmentBytes + start;
  }

  #addSegment(storeBytes: number): void {
    const bytesMax = Math.min(this.#bytesMax, STORE_SHARE * storeBytes);
    const keptMax = Math.max(SEGMENTS_MIN, Math.floor(bytesMax / this.#segmentBytes)) - 1;
    this.#first += this.#segments.splice(0, this.#segments.length - keptMax).length;
    this.#segments.push(new Uint8Array(this.#segmentBytes));
    this.#freeBytes = this.#segmentBytes;
  }
}
