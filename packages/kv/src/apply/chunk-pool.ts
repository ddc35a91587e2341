/**
 * A pool of memory chunks for the answers to large ranges. Chunks are reused after the answer has
 * been sent. Without the pool, a range of 100,000 keys allocates 28 MB of array buffers. The
 * garbage collector counts these buffers, and marks the whole heap on every second range. For a
 * store with a million keys, that takes a quarter of a second.
 *
 * Chunks that are not given back (the client disconnected, or the transport does not report when it
 * has sent) are left to the garbage collector, as if there were no pool.
 */
import type { Clock, Timer } from "@sagong/base";

/** Pairs are copied one after another into chunks of this size. */
export const CHUNK_BYTES: number = 64 * 1024;
/** Maximum size of the free chunks: enough for a range of 100,000 small pairs. */
const KEPT_BYTES_MAX = 32 * 1024 * 1024;
/** Free chunks are left to the garbage collector if no chunk was returned for this long. */
const KEPT_MS = 10_000;

export class ChunkPool {
  readonly #clock: Clock;
  readonly #free: Uint8Array[] = [];
  #timer: Timer | undefined;
  #isClosed = false;

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  get freeBytes(): number {
    return this.#free.length * CHUNK_BYTES;
  }

  /** Returns a chunk of `CHUNK_BYTES`. Its old content is not cleared. */
  take(): Uint8Array {
    return this.#free.pop() ?? new Uint8Array(CHUNK_BYTES);
  }

  /** Takes back chunks from `take`. Each chunk may be given back only once, and nobody may read it afterwards. */
  release(chunks: readonly Uint8Array[]): void {
    if (this.#isClosed) return;
    for (const chunk of chunks) {
      if (this.freeBytes < KEPT_BYTES_MAX) this.#free.push(chunk);
    }
    this.#timer?.cancel();
    this.#timer = this.#clock.schedule(KEPT_MS, () => {
      this.#free.length = 0;
    });
  }

  close(): void {
    this.#isClosed = true;
    this.#timer?.cancel();
    this.#free.length = 0;
  }
}
