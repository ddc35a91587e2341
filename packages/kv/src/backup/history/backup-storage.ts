/** The place of a continuous backup: a folder or a bucket. Its files are written whole, and once. */
import { createReadStream } from "node:fs";
import { readdir, rm, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { hasCode } from "@sagong/base";
import { replaceFileDurably, syncFolder } from "@sagong/base/real";

export type Chunks = AsyncIterable<Uint8Array>;

export interface BackupStorage {
  /** The folder or URL, for messages. */
  readonly location: string;
  /** Undefined for a bucket. */
  readonly folder: string | undefined;
  /** The shortest interval between two files of changes. */
  readonly writeEveryMs: number;
  list(signal: AbortSignal): Promise<readonly string[]>;
  /** Rejects with the code ENOENT if the file does not exist. */
  read(name: string, signal: AbortSignal): Chunks;
  /** Resolves when the file is durable. A reader never sees a part of it. */
  write(name: string, content: Chunks, signal: AbortSignal): Promise<void>;
  remove(names: readonly string[], signal: AbortSignal): Promise<void>;
}

export type Environment = Readonly<Record<string, string | undefined>>;

/** Makes no request. Rejects if the URL or the variables of a bucket are invalid. */
export async function openStorage(location: string, env: Environment): Promise<BackupStorage> {
  if (!location.includes("://")) return folderStorage(location);
  const { bucketStorage } = await import("./bucket-storage.ts");
  return bucketStorage(location, env);
}

export function folderStorage(folder: string): BackupStorage {
  return {
    location: folder,
    folder,
    writeEveryMs: 200,
    list: () =>
      readdir(folder).catch((error: unknown) => {
        throw hasCode(error, "ENOENT") ? new Error(`${folder}: this folder does not exist`) : error;
      }),
    read: (name) => createReadStream(join(folder, name)),
    async write(name, content) {
      await replaceFileDurably(join(folder, name), (file) => writeFile(file, content));
    },
    async remove(names) {
      for (const name of names) await rm(join(folder, name), { force: true });
      await syncFolder(folder);
    },
  };
}
