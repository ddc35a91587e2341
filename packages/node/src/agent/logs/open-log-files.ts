/**
 * Opens one container's log files. `0.log` is the current file, and `0.log.1`, `0.log.2` … are
 * older. Rotation renames the files, so a reader keeps its file open instead of relying on the
 * name.
 */
import { type FileHandle, open, rm, stat } from "node:fs/promises";
import { ifExists } from "@sagong/base";

export interface LogFile {
  readonly handle: FileHandle;
  /** No other file gets this inode number while this file is open. */
  readonly inode: number;
  readonly modifiedAtMs: number;
}

const ROTATED_MAX = 10;
const NAMES = Array.from({ length: ROTATED_MAX + 1 }, (_none, n) => (n === 0 ? "" : `.${n}`));
/** Maximum attempts to find a file. A log cannot be followed if it rotates during every attempt. */
const TRIES = 5;

/** Opens all files, the oldest first. The caller closes them. */
export async function openLogFiles(path: string): Promise<LogFile[]> {
  for (let tries = 1; ; tries++) {
    const files: LogFile[] = [];
    try {
      for (const name of NAMES.toReversed()) {
        const file = await openFile(path + name);
        if (file) files.push(file);
      }
      // If the log rotated while the files were being opened, a file may be missing or listed twice.
      const isConsistent = files.at(-1)?.inode === (await inodeOf(path));
      if (isConsistent || tries === TRIES) return files.splice(0); // Only these stay open.
    } finally {
      // Since Node 25, the garbage collection of an open file ends the process.
      for (const { handle } of files) await handle.close();
    }
  }
}

export async function removeLogFiles(path: string): Promise<void> {
  await Promise.all(NAMES.map((name) => rm(path + name, { force: true })));
}

export async function openOldest(path: string): Promise<LogFile | undefined> {
  const [oldest, ...others] = await openLogFiles(path);
  for (const { handle } of others) await handle.close();
  return oldest;
}

/** Opens the current file. */
export async function openNewest(path: string): Promise<LogFile | undefined> {
  const files = await openLogFiles(path);
  const newest = files.pop();
  for (const { handle } of files) await handle.close();
  return newest;
}

/** Opens the file that follows `file`. Returns undefined if `file` is the current one. */
export async function openNext(path: string, { inode }: LogFile): Promise<LogFile | undefined> {
  for (let tries = 0; tries < TRIES; tries++) {
    const place = await indexOfInode(path, inode);
    if (place === 0) return undefined;
    const next = await (place === undefined ? openOldest(path) : openFile(path + NAMES[place - 1]));
    // If the log has rotated again, the name may now belong to a later file.
    if (next && next.inode !== inode && (await indexOfInode(path, inode)) === place) return next;
    await next?.handle.close();
  }
  return undefined; // The caller tries again soon.
}

/** Returns the file's index in `NAMES`, or undefined if the file was removed because of its age. */
async function indexOfInode(path: string, inode: number): Promise<number | undefined> {
  for (const [place, name] of NAMES.entries()) {
    if ((await inodeOf(path + name)) === inode) return place;
  }
  return undefined;
}

async function openFile(path: string): Promise<LogFile | undefined> {
  const handle = await ifExists(open(path));
  if (!handle) return undefined;
  const { ino, mtimeMs } = await handle.stat();
  return { handle, inode: ino, modifiedAtMs: mtimeMs };
}

async function inodeOf(path: string): Promise<number | undefined> {
  return (await ifExists(stat(path)))?.ino;
}
