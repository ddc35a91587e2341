/**
 * A file that is written past the kernel's page cache (`O_DIRECT`). In a virtual machine whose host
 * provides memory slowly, a store spent up to a fifth of its time on cache pages that nobody reads
 * soon.
 *
 * Such a write consists of whole blocks, in page-aligned memory. So the data is copied after the
 * existing content of its first block, and zeros fill the last block:
 *
 *        ├──── block ────┼──── block ────┼──── block ────┤
 *        │ written before ▒▒▒▒ the parts ▒▒▒▒▒▒│  zeros  │
 *                         └ position           └ end     └ the write's end
 *
 * D1 between the end of the data and the end of its block the file must contain only zeros, or end
 * there.
 * D2 a block may be written again with its old content and more. The page cache does the same with
 * whole pages: the old bytes of a rewritten sector are the same before and after.
 */
import { constants } from "node:fs";
import { type FileHandle, open } from "node:fs/promises";
import { assert } from "../assert.ts";
import { hasCode } from "../error-code.ts";
import { alignedZeros, returnChunk, borrowChunk } from "./aligned-memory.ts";
import { IS_LINUX } from "./platform/platform.ts";
import { writeAll } from "./write-all.ts";

/** The block size that all usual disks and file systems accept. Most accept 512, too. */
const BLOCK_BYTES = 4_096;

export interface DirectFileOptions {
  /** Whether each write is on disk when it resolves (`O_DSYNC`). */
  readonly isDurable: boolean;
  /** The block size in bytes: a power of two. Every write is a multiple of it. */
  readonly blockBytes?: number | undefined;
}

export class DirectFile {
  readonly #handle: FileHandle;
  readonly #blockBytes: number;
  /**
   * Set permanently after the first refused write, which means that the disk needs larger blocks.
   */
  #isRefused = false;
  /**
   * End offset of the last write, or -1 if unknown. `#tail` holds that write's last block up to
   * this offset.
   */
  #end = -1;
  readonly #tail: Uint8Array;

  private constructor(handle: FileHandle, { blockBytes = BLOCK_BYTES }: DirectFileOptions) {
    this.#handle = handle;
    this.#blockBytes = blockBytes;
    this.#tail = new Uint8Array(blockBytes);
  }

  /** Opens an existing file. Returns undefined if the system does not support direct writes. */
  static async open(path: string, options: DirectFileOptions): Promise<DirectFile | undefined> {
    const { O_DIRECT, O_DSYNC, O_RDWR } = constants;
    if (!IS_LINUX) return undefined;
    try {
      const handle = await open(path, O_RDWR | O_DIRECT | (options.isDurable ? O_DSYNC : 0));
      return new DirectFile(handle, options);
    } catch (error) {
      if (isUnsupportedError(error)) return undefined;
      throw error;
    }
  }

  /**
   * Writes the parts one after the other, and zeros up to the end of the last block (D1). Returns
   * false if the system refuses the write or no memory is left. The caller must then write in
   * another way. Calls must not overlap.
   */
  async write(parts: readonly Uint8Array[], position: number): Promise<boolean> {
    const chunk = this.#isRefused ? undefined : borrowChunk();
    if (!chunk) return false;
    try {
      await this.#writeBlocks(chunk, parts, position);
      return true;
    } catch (error) {
      this.#end = -1;
      return this.#disableIfUnsupported(error);
    } finally {
      returnChunk(chunk);
    }
  }

  async #writeBlocks(
    chunk: Uint8Array,
    parts: readonly Uint8Array[],
    position: number,
  ): Promise<void> {
    let at = this.blockStart(position);
    let filled = position - at;
    if (filled > 0 && this.#end === position) chunk.set(this.#tail.subarray(0, filled));
    else if (filled > 0) await this.#readTail(chunk, { at, length: filled });
    for (const part of parts) {
      for (let from = 0; from < part.length;) {
        const to = Math.min(part.length, from + chunk.length - filled);
        // A view of a short array is expensive: V8 must first move its bytes out of the heap.
        chunk.set(to - from === part.length ? part : part.subarray(from, to), filled);
        filled += to - from;
        from = to;
        if (filled < chunk.length) continue;
        await writeAll(this.#handle.fd, [chunk], at);
        at += filled;
        filled = 0;
      }
    }
    const [tail, end] = [this.blockStart(filled), this.blockEnd(filled)];
    if (end > 0) {
      chunk.fill(0, filled, end);
      await writeAll(this.#handle.fd, [chunk.subarray(0, end)], at);
    }
    this.#tail.set(chunk.subarray(tail, filled));
    this.#end = at + filled;
  }

  /** Reads the existing content of the block at `at`. */
  async #readTail(
    chunk: Uint8Array,
    { at, length }: { readonly at: number; readonly length: number },
  ): Promise<void> {
    const { bytesRead } = await this.#handle.read(chunk, 0, this.#blockBytes, at);
    assert(bytesRead >= length, `the file has ${bytesRead} bytes at ${at}, expected ${length}`);
  }

  /** Must be called after the file was written in another way. */
  invalidateTail(): void {
    this.#end = -1;
  }

  /**
   * Writes zeros between two block boundaries. Returns false in the same cases as `write`. Calls
   * may overlap.
   */
  async writeZeros(from: number, to: number): Promise<boolean> {
    const zeros = this.#isRefused ? undefined : alignedZeros();
    if (!zeros) return false;
    try {
      for (let at = from; at < to; at += zeros.length) {
        await writeAll(this.#handle.fd, [zeros.subarray(0, to - at)], at);
      }
      return true;
    } catch (error) {
      return this.#disableIfUnsupported(error);
    }
  }

  #disableIfUnsupported(error: unknown): boolean {
    if (!isUnsupportedError(error)) throw error;
    this.#isRefused = true;
    return false;
  }

  /** The start of the block that contains `offset`. */
  blockStart(offset: number): number {
    return offset - (offset % this.#blockBytes);
  }

  /** The start of the first block at or after `offset`. */
  blockEnd(offset: number): number {
    return this.blockStart(offset + this.#blockBytes - 1);
  }

  close(): Promise<void> {
    return this.#handle.close();
  }
}

function isUnsupportedError(error: unknown): boolean {
  return hasCode(error, "EINVAL", "EOPNOTSUPP");
}
