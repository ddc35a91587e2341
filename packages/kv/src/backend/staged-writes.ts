import { referenceIn } from "./block-reference.ts";
import type { Write } from "./pending-batch.ts";

/** Maximum memory that LevelDB needs for a pair in addition to its bytes. */
const PAIR_OVERHEAD_BYTES = 128;

/** The writes of the next LevelDB batch. Only the last write of each key is kept. */
export class StagedWrites {
  readonly #writes = new Map<string, Write>();
  /** Total size of the keys and values. */
  bytes = 0;
  /** Number of writes that refer to a block file. */
  references = 0;

  get size(): number {
    return this.#writes.size;
  }

  /** Maximum number of bytes that these writes add to LevelDB's buffer. */
  get bufferBytes(): number {
    return this.bytes + PAIR_OVERHEAD_BYTES * this.size;
  }

  find(name: string): Write | undefined {
    return this.#writes.get(name);
  }

  set(name: string, write: Write): void {
    const before = this.#writes.get(name);
    if (before) this.#count(before, -1);
    this.#writes.set(name, write);
    this.#count(write, 1);
  }

  #count({ key, value }: Write, sign: 1 | -1): void {
    this.bytes += sign * (key.length + (value?.length ?? 0));
    if (referenceIn(key, value)) this.references += sign;
  }

  [Symbol.iterator](): Iterator<Write> {
    return this.#writes.values();
  }

  clear(): void {
    this.#writes.clear();
    this.bytes = 0;
    this.references = 0;
  }
}
