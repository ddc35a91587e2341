/** Looks at the disk of the data folder. */
import { accessSync, constants, statSync } from "node:fs";
import { statfs } from "node:fs/promises";
import { dirname } from "node:path";
import { hasCode } from "@sagong/base";
import { diskSpace } from "@sagong/base/real";
import type { DiskFacts } from "@sagong/insight/doctor";
import { nearestExistingPath } from "./machine.ts";

export async function readDiskFacts(dataDir: string): Promise<DiskFacts> {
  const folder = nearestExistingPath(dataDir);
  const { files, ffree } = await statfs(folder);
  return {
    ...(await diskSpace(folder)),
    folder,
    mountPoint: mountPointOf(folder),
    // Btrfs has no fixed number of inodes, and reports none.
    hasInodes: files === 0 || ffree > 0,
    access: accessOf(folder),
  };
}

function accessOf(folder: string): DiskFacts["access"] {
  if (!statSync(folder).isDirectory()) return "no folder";
  try {
    accessSync(folder, constants.W_OK);
    return "writable";
  } catch (error) {
    return hasCode(error, "EROFS") ? "read-only" : "forbidden";
  }
}

function mountPointOf(path: string): string {
  const parent = dirname(path);
  return parent === path || statSync(parent).dev !== statSync(path).dev
    ? path
    : mountPointOf(parent);
}
