/**
 * Places raft's log in a separate folder (`--wal-dir`), usually on a disk that is not used for
 * anything else. The data directory gets a link to it at the log's default location. So the member
 * finds its log even if it is started without the flag, and is not mistaken for a new member.
 */
import { lstat, readdir, readlink, rmdir, symlink } from "node:fs/promises";
import { dirname, resolve } from "node:path";
import { hasCode, quoteIfNeeded } from "@sagong/base";
import { makeFolders, syncFolder } from "@sagong/base/real";
import { DataDirError } from "./data-dir-error.ts";

interface WalDirOptions {
  /** Default location of the log, in the data directory. */
  readonly usual: string;
  readonly wanted: string;
  /** Whether the data directory has been used before. */
  readonly isKnown: boolean;
}

/** Rejects with `DataDirError` if the log is at another location or the folder belongs to another member. */
export async function useWalDir({ usual, wanted, isKnown }: WalDirOptions): Promise<void> {
  const target = resolve(wanted);
  const current = await findLogLocation(usual);
  if (current === target) return;
  if (current !== undefined) {
    throw new DataDirError(
      `Cannot use --wal-dir ${wanted}: the log is in ${current}; stop the member, move that folder ` +
        `there (mv ${quoteIfNeeded(current)} ${quoteIfNeeded(target)}), remove ${usual} if it still exists, and start again`,
    );
  }
  await makeFolders(target);
  if (!isKnown && (await readdir(target)).length > 0) {
    throw new DataDirError(
      `Cannot use --wal-dir ${wanted}: it holds files, expected an empty folder for a new member`,
    );
  }
  await makeFolders(dirname(usual));
  await symlink(target, usual, "junction"); // Other links need a privilege on Windows.
  await syncFolder(dirname(usual));
}

/** Returns undefined if there is no log yet. */
async function findLogLocation(usual: string): Promise<string | undefined> {
  try {
    const stats = await lstat(usual);
    if (stats.isSymbolicLink()) return resolve(dirname(usual), await readlink(usual));
    if ((await readdir(usual)).length > 0) return resolve(usual);
    await rmdir(usual);
    return undefined;
  } catch (error) {
    if (hasCode(error, "ENOENT")) return undefined;
    throw error;
  }
}
