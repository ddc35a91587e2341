/**
 * Keeps etcd from starting on a data directory, where it would serve old data or an empty store.
 * etcd refuses a directory that has the names `member` and `proxy`, before it opens any file. So the
 * fence is one new file, and no crash can leave half of it.
 */
import { existsSync } from "node:fs";
import { writeFile } from "node:fs/promises";
import { join } from "node:path";
import { syncFolder } from "@sagong/base/real";

const TEXT = `Sagong uses this data directory. This file keeps etcd from starting on it.

etcd's own files, if there are any, lack every write since the takeover. To go back to etcd with
those writes, save a snapshot of the running store, and restore it into a new directory.

To go back without them, stop the store on all members, and remove this file.
`;

export function fencePath(dataDir: string): string {
  return join(dataDir, "proxy");
}

/** Resolves when the fence is on disk. */
export async function fenceEtcd(dataDir: string): Promise<void> {
  const path = fencePath(dataDir);
  if (!existsSync(path)) await writeFile(path, TEXT, { flush: true });
  await syncFolder(dataDir);
}
