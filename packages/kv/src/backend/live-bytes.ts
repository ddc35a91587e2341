import type { BlockReference } from "./block-reference.ts";

/**
 * Counts the referenced bytes in each block file. References in LevelDB and in pending writes both
 * count.
 */
export class LiveBytes {
  readonly #bytes = new Map<number, number>();

  keep({ file, length }: BlockReference): void {
    this.#bytes.set(file, this.of(file) + length);
  }

  drop({ file, length }: BlockReference): void {
    this.#bytes.set(file, this.of(file) - length);
  }

  of(file: number): number {
    return this.#bytes.get(file) ?? 0;
  }
}
