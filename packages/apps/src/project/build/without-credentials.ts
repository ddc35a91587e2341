/**
 * Keeps the keys of clusters and the access to servers away from builders. Ignore patterns are not
 * enough for that:
 *
 * - Docker without buildx reads only the `.dockerignore` in the context, which is the user's file.
 * - buildah and podman show ignored files to `RUN --mount=type=bind`.
 * - No flag sets the patterns of an additional context.
 */
import { constants, type Dirent, readdirSync, statSync } from "node:fs";
import { chmod, copyFile, lutimes, mkdir, readlink, symlink } from "node:fs/promises";
import { dirname, join } from "node:path";
import { hasCode } from "@sagong/base";
import { credentialPatterns } from "./build-files.ts";
import { FilePatterns } from "./file-patterns.ts";
import { type ContextFile, scanContext } from "./scan-context.ts";

export interface CopyOptions {
  /** Path for the copy. The caller removes it. */
  readonly copy: string;
  /** Patterns of further files that the copy omits. */
  readonly ignored?: readonly string[];
  /** Patterns that the builder is sure to apply. Credentials that match them cause no copy. */
  readonly enforced?: readonly string[];
  /** Data folder of the cluster, which may have any name. */
  readonly dataDir?: string;
  readonly signal: AbortSignal;
}

/** Returns the context itself if it exposes no credentials, and otherwise a copy without them. */
export async function withoutCredentials(context: string, options: CopyOptions): Promise<string> {
  const { copy, ignored = [], enforced = [], dataDir, signal } = options;
  if (!statSync(context, { throwIfNoEntry: false })?.isDirectory()) return context;
  const credentials = credentialPatterns(context, dataDir);
  if (!hasMatch(context, new FilePatterns(credentials), new FilePatterns(enforced))) return context;
  const files = scanContext(context, new FilePatterns([...ignored, ...credentials]));
  await mkdir(copy);
  for (const file of files) {
    signal.throwIfAborted();
    await copyEntry(file, join(copy, file.name));
  }
  return copy;
}

function hasMatch(context: string, wanted: FilePatterns, skipped: FilePatterns): boolean {
  const search = (prefix: string): boolean =>
    readableEntries(join(context, prefix)).some((entry) => {
      const name = `${prefix}${entry.name}`;
      if (!entry.isDirectory() || skipped.matchesWholeFolder(name)) return false;
      return wanted.matches(name) || search(`${name}/`);
    });
  return search("");
}

/** A project may contain folders of other users, such as the data of a database. */
function readableEntries(folder: string): readonly Dirent[] {
  try {
    return readdirSync(folder, { withFileTypes: true });
  } catch (error) {
    if (hasCode(error, "EACCES")) return [];
    throw error;
  }
}

/** Makes no hard link: that would change the file's ctime, which counts as an edit. */
async function copyEntry({ path, stats }: ContextFile, target: string): Promise<void> {
  if (stats.isDirectory()) {
    await mkdir(target, { recursive: true });
    // The owner must be able to fill and remove the folder.
    return chmod(target, Number(stats.mode) | constants.S_IRWXU);
  }
  await mkdir(dirname(target), { recursive: true });
  if (stats.isSymbolicLink()) await symlink(await readlink(path), target);
  else if (stats.isFile()) await copyFile(path, target, constants.COPYFILE_FICLONE);
  else return;
  await lutimes(target, stats.atime, stats.mtime);
}
