/**
 * Writes on their way to the database, in order. Reads are rare here, because the store caches
 * recent writes. So the index by key is built only when the first read comes.
 */
import { toBinaryString } from "../mvcc/binary-string.ts";

export interface Write {
  readonly key: Uint8Array;
  /** Undefined deletes the key. */
  readonly value: Uint8Array | undefined;
}

export class PendingBatch {
  readonly #writes: Write[] = [];
  readonly #index = new Map<string, Write>();
  #indexed = 0;
  /** Total size of the keys and values. */
  bytes = 0;

  get size(): number {
    return this.#writes.length;
  }

  add(key: Uint8Array, value: Uint8Array | undefined): void {
    this.#writes.push({ key, value });
    this.bytes += key.length + (value?.length ?? 0);
  }

  /** Appends the writes of another batch and empties that batch. */
  take(other: PendingBatch): void {
    for (const write of other.#writes) this.#writes.push(write);
    this.bytes += other.bytes;
    other.clear();
  }

  /** Returns the last write of the key. */
  find(name: string): Write | undefined {
    if (this.#writes.length === 0) return undefined;
    for (; this.#indexed < this.#writes.length; this.#indexed++) {
      const write = this.#writes[this.#indexed] as Write; // The loop keeps the index in range.
      this.#index.set(toBinaryString(write.key), write);
    }
    return this.#index.get(name);
  }

  [Symbol.iterator](): Iterator<Write> {
    return this.#writes[Symbol.iterator]();
  }

  clear(): void {
    this.#writes.length = 0;
    this.#index.clear();
    this.#indexed = 0;
    this.bytes = 0;
  }
}
