/**
 * HPACK's dynamic table (RFC 7541 §2.3.2, §4). The newest field comes first. The oldest fields are
 * removed if the size would exceed the maximum.
 *
 * Invariant: `bytes` is the sum of the entries' sizes, and `bytes <= bytesMax`.
 */
import { fieldBytes, type HeaderField } from "./header-field.ts";

/** The array is compacted after this many slots at its front are unused. */
const GONE_MAX = 256;

export class DynamicTable {
  #entries: HeaderField[] = [];
  /** Position of the oldest entry in `#entries`. */
  #first = 0;
  /** Number of slots that were removed from the front of the array. */
  #dropped = 0;
  #bytes = 0;
  #bytesMax: number;
  readonly #onEvict: ((field: HeaderField, sequence: number) => void) | undefined;

  /** `onEvict` is called for each removed field, with the sequence number that `add` returned. */
  constructor(bytesMax: number, onEvict?: (field: HeaderField, sequence: number) => void) {
    this.#bytesMax = bytesMax;
    this.#onEvict = onEvict;
  }

  get bytes(): number {
    return this.#bytes;
  }

  get bytesMax(): number {
    return this.#bytesMax;
  }

  get length(): number {
    return this.#entries.length - this.#first;
  }

  /** The entry at `index`, where 0 is the newest; undefined after the oldest. */
  at(index: number): HeaderField | undefined {
    return index < this.length ? this.#entries[this.#entries.length - 1 - index] : undefined;
  }

  /** The current index of the entry with the number `sequence`. */
  indexOf(sequence: number): number {
    return this.#dropped + this.#entries.length - 1 - sequence;
  }

  /**
   * Adds a field and returns its number. Returns undefined if the field is larger than the whole
   * table. This is not an error, and leaves the table empty (§4.4).
   */
  add(field: HeaderField): number | undefined {
    const bytes = fieldBytes(field);
    this.#evictTo(this.#bytesMax - bytes);
    if (bytes > this.#bytesMax) return undefined;
    this.#entries.push(field);
    this.#bytes += bytes;
    return this.#dropped + this.#entries.length - 1;
  }

  /** Sets a new maximum size (§4.3), and removes the entries that exceed it. */
  resize(bytesMax: number): void {
    this.#bytesMax = bytesMax;
    this.#evictTo(bytesMax);
  }

  #evictTo(bytes: number): void {
    while (this.#bytes > Math.max(0, bytes)) {
      const field = this.#entries[this.#first];
      if (field === undefined) break; // Without entries the sum is 0: see the invariant.
      this.#bytes -= fieldBytes(field);
      this.#onEvict?.(field, this.#dropped + this.#first);
      this.#first++;
    }
    if (this.#first < GONE_MAX && this.#first < this.#entries.length) return;
    this.#entries = this.#entries.slice(this.#first);
    this.#dropped += this.#first;
    this.#first = 0;
  }
}
