/**
 * A log file that is written past the kernel's page cache. Only a starting process reads a log, and
 * the cache would need a page for every 4 KiB of zeros and records.
 *
 * L1 a direct write is used only if the rest of its last block is known to be zeros. Any write that
 * could change other bytes goes through the cache.
 * L2 writes that the file system refuses go through the cache, too.
 */
import { totalByteLength } from "@sagong/base";
import { DirectFile } from "@sagong/base/real";
import type { LogFile } from "../storage/log-files.ts";
import type { CachedLogFile } from "./cached-log-file.ts";

export interface DirectLogFileOptions {
  /** Block size of direct writes in bytes: a power of two. */
  readonly blockBytes?: number;
}

export class DirectLogFile implements LogFile {
  readonly sizeBytes: number;
  readonly #cached: CachedLogFile;
  readonly #durable: DirectFile;
  readonly #plain: DirectFile;
  /** The file is known to contain zeros in [from, to). `from` is never before the end of a write. */
  readonly #zeros = { from: 0, to: 0 };

  private constructor(cached: CachedLogFile, durable: DirectFile, plain: DirectFile) {
    this.sizeBytes = cached.sizeBytes;
    this.#cached = cached;
    this.#durable = durable;
    this.#plain = plain;
  }

  /**
   * Opens the same file as `cached` for direct writes. Closing the result closes `cached`, too.
   * Undefined if the system does not support direct writes.
   */
  static async reopenDirect(
    cached: CachedLogFile,
    path: string,
    { blockBytes }: DirectLogFileOptions = {},
  ): Promise<DirectLogFile | undefined> {
    const durable = await DirectFile.open(path, { isDurable: true, blockBytes });
    if (!durable) return undefined;
    let plain: DirectFile | undefined;
    try {
      plain = await DirectFile.open(path, { isDurable: false, blockBytes });
    } finally {
      if (!plain) await durable.close();
    }
    return plain && new DirectLogFile(cached, durable, plain);
  }

  async writeDurably(parts: readonly Uint8Array[], position: number): Promise<void> {
    const end = position + totalByteLength(parts);
    const known = this.#zeros;
    const zerosFollow = known.from <= end && this.#durable.blockEnd(end) <= known.to;
    if (!zerosFollow || !(await this.#durable.write(parts, position))) {
      this.#durable.invalidateTail();
      await this.#cached.writeDurably(parts, position);
    }
    known.from = Math.max(known.from, end);
  }

  async writeZeros(length: number, position: number): Promise<void> {
    const end = position + length;
    const [from, to] = [this.#plain.blockEnd(position), this.#plain.blockStart(end)];
    if (from < to && (await this.#plain.writeZeros(from, to))) {
      await this.#cached.writeZeros(from - position, position);
      await this.#cached.writeZeros(end - to, to);
    } else {
      await this.#cached.writeZeros(length, position);
    }
    const known = this.#zeros;
    // These zeros may have replaced the end of the last write.
    if (position < known.from) this.#durable.invalidateTail();
    // The bytes between the known zeros and the new zeros are unknown.
    if (position > Math.max(known.from, known.to)) known.from = position;
    known.to = Math.max(known.to, end);
  }

  sync(): Promise<void> {
    return this.#cached.sync();
  }

  async close(): Promise<void> {
    await Promise.all([this.#durable.close(), this.#plain.close(), this.#cached.close()]);
  }
}
