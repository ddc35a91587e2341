/** Lists the files of a build context, and computes digests that show whether they have changed. */
import { createHash } from "node:crypto";
import { type BigIntStats, createReadStream, lstatSync, readdirSync } from "node:fs";
import { readFile, readlink } from "node:fs/promises";
import { join } from "node:path";
import type { FilePatterns } from "./file-patterns.ts";

export interface ContextFile {
  readonly path: string;
  /** The path inside the context. */
  readonly name: string;
  readonly stats: BigIntStats;
}

/** Files above this size are read in parts. */
const WHOLE_BYTES_MAX = 1024n * 1024n;

/** Returns everything below the folder that is not ignored, in a fixed order. */
export function scanContext(folder: string, ignored: FilePatterns): readonly ContextFile[] {
  const files: ContextFile[] = [];
  const scan = (below: string): void => {
    for (const name of readdirSync(join(folder, below)).toSorted()) {
      const relative = below === "" ? name : `${below}/${name}`;
      if (ignored.matchesWholeFolder(relative)) continue;
      const path = join(folder, relative);
      const stats = lstatSync(path, { bigint: true });
      if (!ignored.matches(relative)) files.push({ path, name: relative, stats });
      if (stats.isDirectory()) scan(relative);
    }
  };
  scan("");
  return files;
}

/**
 * A digest that does not require reading the files. No program can change a file and keep its
 * ctime. A folder's timestamps do not count, because ignored files change them too.
 */
export function digestOfStats(files: readonly Omit<ContextFile, "name">[]): string {
  const hash = createHash("sha256");
  for (const { path, stats } of files) {
    const { mode, ino, size, mtimeNs, ctimeNs } = stats;
    const values = stats.isDirectory() ? [mode] : [mode, ino, size, mtimeNs, ctimeNs];
    hash.update(`${path}\0${values.join(" ")}\0`);
  }
  return hash.digest("hex");
}

/** A digest that is the same for a copy of the files in another folder. */
export async function digestOfContent(
  files: readonly ContextFile[],
  signal: AbortSignal,
): Promise<string> {
  const hash = createHash("sha256");
  for (const { path, name, stats } of files) {
    signal.throwIfAborted();
    hash.update(`\0${name}\0${stats.mode} ${stats.isDirectory() ? 0 : stats.size}\0`);
    if (stats.isSymbolicLink()) hash.update(await readlink(path));
    else if (!stats.isFile()) continue;
    else if (stats.size <= WHOLE_BYTES_MAX) hash.update(await readFile(path));
    else for await (const part of createReadStream(path)) hash.update(part as Buffer); // No encoding is set.
  }
  return hash.digest("hex");
}

/** Time of the last change of a file. */
export function lastChangeMs(files: readonly ContextFile[]): number {
  return files
    .filter(({ stats }) => !stats.isDirectory())
    .reduce((last, { stats }) => Math.max(last, Number(stats.ctimeMs)), 0);
}
