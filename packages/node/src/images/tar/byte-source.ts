/** Reads a stream in portions of a chosen size, independent of the size of its chunks. */
export class ByteSource {
  readonly #chunks: AsyncIterator<Uint8Array>;
  #rest: Uint8Array = new Uint8Array(0);

  constructor(source: AsyncIterable<Uint8Array>) {
    this.#chunks = source[Symbol.asyncIterator]();
  }

  /** Reads `count` bytes into memory. Returns fewer if the stream ends earlier. */
  async read(count: number): Promise<Uint8Array> {
    if (this.#rest.length >= count) return this.#take(count);
    const parts: Uint8Array[] = [];
    for await (const part of this.readChunks(count)) parts.push(part);
    return Buffer.concat(parts);
  }

  /** Yields the next `count` bytes in chunks. Yields fewer if the stream ends earlier. */
  async *readChunks(count: number): AsyncGenerator<Uint8Array, void, undefined> {
    for (let left = count; left > 0;) {
      if (this.#rest.length === 0) {
        const next = await this.#chunks.next();
        if (next.done === true) return;
        this.#rest = next.value;
      }
      const part = this.#take(left);
      left -= part.length;
      if (part.length > 0) yield part;
    }
  }

  /** Closes the source too, which may have an open file. */
  async close(): Promise<void> {
    await this.#chunks.return?.();
  }

  #take(count: number): Uint8Array {
    const part = this.#rest.subarray(0, count);
    this.#rest = this.#rest.subarray(count);
    return part;
  }
}
