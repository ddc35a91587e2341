/** Folder operations that make names survive a power loss. */
import { mkdir, open, stat } from "node:fs/promises";
import { dirname } from "node:path";
import { hasCode } from "@sagong/base";
import { ifExists } from "../../error-code.ts";
import { IS_WINDOWS } from "./platform.ts";

/**
 * Creates a folder and its missing parents. Each name is synced to its parent folder. Node's
 * recursive mkdir is not used, because it never ends on a file system that answers ENOENT, such as
 * /proc.
 */
export async function makeFolders(path: string): Promise<void> {
  const stats = await ifExists(stat(path));
  if (stats?.isDirectory()) return;
  if (stats) throw new Error(`${path} is not a directory`);
  await makeFolders(dirname(path));
  await mkdir(path, { mode: 0o700 }).catch(async (error: unknown) => {
    // Another process may have created it in the meantime.
    if (!hasCode(error, "EEXIST") || !(await stat(path)).isDirectory()) throw error;
  });
  await syncFolder(dirname(path));
}

/** Syncs a folder. Only then do new or removed names in it survive a crash. */
export function syncFolder(path: string): Promise<void> {
  return syncFile(path);
}

/**
 * Syncs a file by its path. Windows flushes only handles with write access. etcd's `OpenDir` asks
 * for that access for folders, too. On macOS, libuv's sync is `F_FULLFSYNC`, as etcd's is.
 */
export async function syncFile(path: string): Promise<void> {
  const file = await open(path, IS_WINDOWS ? "r+" : "r");
  try {
    await file.sync();
  } finally {
    await file.close();
  }
}
