/**
 * Caches the results of reads that never change. Concurrent callers share one read. The oldest
 * results are dropped when the total size exceeds a limit.
 */
export class SharedReadCache<T> {
  readonly #bytesMax: number;
  readonly #sizeOf: (result: T) => number;
  readonly #reads = new Map<string, Promise<T>>();
  readonly #sizes = new Map<string, number>();
  #bytes = 0;

  constructor(bytesMax: number, sizeOf: (result: T) => number) {
    this.#bytesMax = bytesMax;
    this.#sizeOf = sizeOf;
  }

  /** A failed read is not kept. */
  get(key: string, read: () => Promise<T>): Promise<T> {
    const known = this.#reads.get(key);
    if (known) return known;
    const begun = read().then(
      (result) => {
        this.#trackSizeAndEvict(key, this.#sizeOf(result));
        return result;
      },
      (error: unknown) => {
        this.#reads.delete(key);
        throw error;
      },
    );
    this.#reads.set(key, begun);
    return begun;
  }

  #trackSizeAndEvict(key: string, size: number): void {
    this.#sizes.set(key, size);
    this.#bytes += size;
    for (const [oldest, bytes] of this.#sizes) {
      if (this.#bytes <= this.#bytesMax) return;
      this.#reads.delete(oldest);
      this.#sizes.delete(oldest);
      this.#bytes -= bytes;
    }
  }
}
