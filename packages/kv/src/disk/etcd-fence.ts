/**
 * Keeps etcd from starting on a data directory, where it would serve old data or an empty store.
 * Before etcd's server opens any file, it tests the directory by writing the file `.touch`
 * (fileutil.IsDirWriteable). A folder of that name fails the test, also for root, with any
 * `--wal-dir`, and in programs that embed etcd. No crash can leave half of a folder.
 */
import { statSync } from "node:fs";
import { mkdir, rm, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { syncFolder } from "@sagong/base/real";

const TEXT = `Sagong uses this data directory. The folder .touch keeps etcd from starting on it.

etcd's own files, if there are any, lack every write since the takeover. To go back to etcd with
those writes, save a snapshot of the running store, and restore it into a new directory.

To go back without them, stop the store on all members, and remove the folder .touch.
`;

export function fencePath(dataDir: string): string {
  return join(dataDir, ".touch");
}

export function isFenced(dataDir: string): boolean {
  return statSync(fencePath(dataDir), { throwIfNoEntry: false })?.isDirectory() === true;
}

/** Resolves when the fence is on disk. */
export async function fenceEtcd(dataDir: string): Promise<void> {
  const path = fencePath(dataDir);
  if (!isFenced(dataDir)) {
    await rm(path, { force: true }); // A killed etcd may have left its file.
    await mkdir(path);
    await writeFile(join(path, "README"), TEXT);
  }
  await syncFolder(dataDir);
}
