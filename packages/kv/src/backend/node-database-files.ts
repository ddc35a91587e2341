/**
 * Our own files in a database's folder, on Node's file system. Writes go through the kernel's cache.
 * Direct writes save no CPU time here, and the first read of fresh data would wait for the disk.
 */
import { constants, readSync } from "node:fs";
import { open, readdir, rm } from "node:fs/promises";
import { join } from "node:path";
import { syncFolder, writeAll } from "@sagong/base/real";
import type { DatabaseFile, DatabaseFiles } from "./databases.ts";

export function nodeDatabaseFiles(dir: string): DatabaseFiles {
  const path = (name: string): string => join(dir, name);
  return {
    list: () => readdir(dir),
    create: (name) => openFile(path(name), constants.O_CREAT | constants.O_EXCL),
    open: (name) => openFile(path(name), 0),
    remove: (name) => rm(path(name), { force: true }),
    syncNames: () => syncFolder(dir),
  };
}

async function openFile(path: string, how: number): Promise<DatabaseFile> {
  const handle = await open(path, constants.O_RDWR | how, 0o600);
  try {
    return {
      sizeBytes: (await handle.stat()).size,
      write: (parts, position) => writeAll(handle.fd, parts, position),
      sync: () => handle.datasync(),
      read: async (parts, position) => (await handle.readv(parts, position)).bytesRead,
      readSync: (bytes, position) => readSync(handle.fd, bytes, 0, bytes.length, position),
      close: () => handle.close(),
    };
  } catch (error) {
    await handle.close();
    throw error;
  }
}
