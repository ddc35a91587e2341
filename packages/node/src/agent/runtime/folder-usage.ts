/** Disk usage of a folder's files. Links are not followed. */
import { lstat, readdir } from "node:fs/promises";
import { join } from "node:path";

export interface FolderUsage {
  readonly bytes: number;
  readonly inodes: number;
}

/** Unit of `blocks` in stat(2), independent of the disk. */
const BLOCK_BYTES = 512;

/**
 * Returns zero if the folder does not exist. Files that are created or removed during the
 * measurement may or may not count.
 */
export async function folderUsage(path: string): Promise<FolderUsage> {
  let [bytes, inodes] = [0, 0];
  const left = [path];
  for (let one = left.pop(); one !== undefined; one = left.pop()) {
    const found = await lstat(one).catch(() => undefined);
    if (!found) continue;
    bytes += found.blocks * BLOCK_BYTES;
    inodes++;
    if (!found.isDirectory()) continue;
    for (const name of await readdir(one).catch(() => [])) left.push(join(one, name));
  }
  return { bytes, inodes };
}
