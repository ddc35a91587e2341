/** Our own files in a database's folder, on Node's file system. */
import { constants, readSync } from "node:fs";
import { type FileHandle, open, readdir, rm } from "node:fs/promises";
import { join } from "node:path";
import { totalByteLength } from "@sagong/base";
import { DirectFile, syncFolder, writeAll } from "@sagong/base/real";
import type { DatabaseFile, DatabaseFiles } from "./databases.js";

export function nodeDatabaseFiles(dir: string): DatabaseFiles {
  const path = (name: string): string => join(dir, name);
  return {
    list: () => readdir(dir),
    create: async (name, options) => {
      const file = await NodeDatabaseFile.open(path(name), constants.O_CREAT | constants.O_EXCL);
      if (options?.isReadSoon) file.writeThroughCache();
      return file;
    },
    open: (name) => NodeDatabaseFile.open(path(name), 0),
    remove: (name) => rm(path(name), { force: true }),
    syncNames: () => syncFolder(dir),
  };
}

/**
 * Appended data bypasses the kernel's cache if the system supports it. Otherwise, a busy store
 * would use one cache page for every 4 KiB written, although it may never read that data. Reads go
 * through the cache.
 */
class NodeDatabaseFile implements DatabaseFile {
  readonly sizeBytes: number;
  readonly #path: string;
  readonly #handle: FileHandle;
  /** Opened at the first write, because most files are only read. */
  #direct: Promise<DirectFile | undefined> | undefined;
  /** End of the written data. Zeros may follow up to the end of a block. */
  #end: number;

  private constructor(path: string, handle: FileHandle, sizeBytes: number) {
    this.#path = path;
    this.#handle = handle;
    this.sizeBytes = sizeBytes;
    this.#end = sizeBytes;
  }

  static async open(path: string, how: number): Promise<NodeDatabaseFile> {
    const handle = await open(path, constants.O_RDWR | how, 0o600);
    try {
      return new NodeDatabaseFile(path, handle, (await handle.stat()).size);
    } catch (error) {
      await handle.close();
      throw error;
    }
  }

  /** Call it before the first write. */
  writeThroughCache(): void {
    this.#direct = Promise.resolve(undefined);
  }

  async write(parts: readonly Uint8Array[], position: number): Promise<void> {
    const end = position + totalByteLength(parts);
    this.#direct ??= DirectFile.open(this.#path, { isDurable: false });
    const direct = await this.#direct;
    const isAtEnd = end >= this.#end;
    if (!isAtEnd || !(await direct?.write(parts, position))) {
      direct?.invalidateTail();
      await writeAll(this.#handle.fd, parts, position);
    }
    this.#end = Math.max(this.#end, end);
  }

  sync(): Promise<void> {
    return this.#handle.datasync();
  }

  async read(parts: readonly Uint8Array[], position: number): Promise<number> {
    const { bytesRead } = await this.#handle.readv(parts, position);
    return this.#dataBytes(bytesRead, position);
  }

  readSync(bytes: Uint8Array, position: number): number {
    return this.#dataBytes(readSync(this.#handle.fd, bytes, 0, bytes.length, position), position);
  }

  /** Returns how many of the bytes read are real data rather than block padding. */
  #dataBytes(bytesRead: number, position: number): number {
    return Math.max(0, Math.min(bytesRead, this.#end - position));
  }

  /** Removes the padding of the last block. */
  async close(): Promise<void> {
    try {
      const direct = await this.#direct;
      if (!direct) return;
      await direct.close();
      await this.#handle.truncate(this.#end);
    } finally {
      await this.#handle.close();
    }
  }
}
