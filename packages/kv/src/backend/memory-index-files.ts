import { concatBytes, EMPTY_BYTES, totalByteLength } from "@sagong/base";
import type { FileSpan, IndexFiles } from "../mvcc/backend.ts";

/** The files of the key index, for backends in memory. */
export class MemoryIndexFiles implements IndexFiles {
  readonly #unsealed = new Map<number, Uint8Array[]>();
  readonly #removed = new Set<number>();
  readonly sealed: Map<number, Uint8Array> = new Map();

  list(): readonly number[] {
    return [...this.sealed.keys(), ...this.#unsealed.keys()];
  }

  sizeOf(file: number): number {
    return this.sealed.get(file)?.length ?? totalByteLength(this.#unsealed.get(file) ?? []);
  }

  append(file: number, bytes: Uint8Array): void {
    this.#unsealed.getOrInsert(file, []).push(bytes);
  }

  seal(file: number): void {
    const chunks = this.#unsealed.get(file);
    if (chunks) this.sealed.set(file, concatBytes(chunks));
    this.#unsealed.delete(file);
  }

  read(file: number, { offset, length }: FileSpan): Uint8Array {
    return (this.sealed.get(file) ?? EMPTY_BYTES).subarray(offset, offset + length);
  }

  async fetch(file: number, place: FileSpan): Promise<Uint8Array> {
    // A message to another thread would copy the whole file behind a view.
    return new Uint8Array(this.read(file, place));
  }

  remove(file: number): void {
    this.#removed.add(file);
  }

  get hasRemovals(): boolean {
    return this.#removed.size > 0;
  }

  /** Call it when a batch has been written. */
  applyRemovals(): void {
    for (const file of this.#removed) {
      this.sealed.delete(file);
      this.#unsealed.delete(file);
    }
    this.#removed.clear();
  }
}
