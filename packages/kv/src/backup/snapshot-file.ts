/**
 * A snapshot file on disk: a bbolt database, followed by its SHA-256. A copy of `member/snap/db` in
 * a data directory has no hash. The file is read in parts, so it may have any size.
 */
import { createHash } from "node:crypto";
import { type FileHandle, open } from "node:fs/promises";
import { readSync } from "node:fs";
import { DamagedFileError } from "./bolt/damaged-file-error.ts";
import { BoltDatabase } from "./bolt/read-database.ts";

const HASH_BYTES = 32;
/** A database consists of whole pages. Any remaining bytes are the hash. */
const BLOCK_BYTES = 512;
const READ_BYTES = 1024 * 1024;

export class SnapshotFile {
  readonly database: BoltDatabase;
  readonly hasHash: boolean;
  readonly #file: FileHandle;
  readonly #databaseBytes: number;

  private constructor(file: FileHandle, sizeBytes: number) {
    this.#file = file;
    this.hasHash = sizeBytes % BLOCK_BYTES === HASH_BYTES;
    this.#databaseBytes = sizeBytes - (this.hasHash ? HASH_BYTES : 0);
    this.database = new BoltDatabase({
      sizeBytes: this.#databaseBytes,
      read: (offset, length) => this.#read(offset, length),
    });
  }

  /**
   * Rejects with `DamagedFileError` if the file is not a complete database, or with Node's error if
   * it does not exist.
   */
  static async open(path: string): Promise<SnapshotFile> {
    return SnapshotFile.of(await open(path, "r"));
  }

  /** Like `open()`. The result owns the file, which is closed after an error. */
  static async of(file: FileHandle): Promise<SnapshotFile> {
    try {
      return new SnapshotFile(file, (await file.stat()).size);
    } catch (error) {
      await file.close();
      throw error;
    }
  }

  /** Rejects with `DamagedFileError` if the content does not match the hash. */
  async checkHash(): Promise<void> {
    const hash = createHash("sha256");
    const buffer = new Uint8Array(READ_BYTES);
    for (let at = 0; at < this.#databaseBytes;) {
      const length = Math.min(READ_BYTES, this.#databaseBytes - at);
      const { bytesRead } = await this.#file.read(buffer, 0, length, at);
      if (bytesRead === 0) throw new DamagedFileError(at, "it ends here");
      hash.update(buffer.subarray(0, bytesRead));
      at += bytesRead;
    }
    const [actual, stored] = [hash.digest(), this.#read(this.#databaseBytes, HASH_BYTES)];
    if (actual.equals(stored)) return;
    throw new DamagedFileError(
      this.#databaseBytes,
      `the hash there is not that of what is before it: sha256 ${actual.toHex()}, expected ${stored.toHex()}`,
    );
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.close();
  }

  close(): Promise<void> {
    return this.#file.close();
  }

  #read(offset: number, length: number): Uint8Array {
    const bytes = new Uint8Array(length);
    for (let at = 0; at < length;) {
      const read = readSync(this.#file.fd, bytes, at, length - at, offset + at);
      if (read === 0) throw new DamagedFileError(offset + at, "it ends here");
      at += read;
    }
    return bytes;
  }
}
