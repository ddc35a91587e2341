/**
 * Copies a folder of an image into a volume, with owners, modes and times. A running container may
 * change the volume at the same time. Therefore each entry is created in an opened folder and
 * changed through its own descriptor, so that no link is ever followed.
 */
import {
  closeSync,
  constants,
  fchmodSync,
  fchownSync,
  futimesSync,
  lchownSync,
  lutimesSync,
  mkdirSync,
  openSync,
  readdirSync,
  readlinkSync,
  type Stats,
  symlinkSync,
} from "node:fs";
import { copyFile, lstat } from "node:fs/promises";
import { decodeFileName, diskPath } from "../../../../images/tar/file-name.js";

export interface CopyOptions {
  /** Whether programs lose their setuid and setgid bits. */
  readonly dropsSetuid: boolean;
  readonly signal: AbortSignal;
}

const SETUID_AND_SETGID = 0o6000;

/** Copies the content of `source` into the opened folder. Devices, pipes and sockets are left out. */
export async function copyTree(
  source: string,
  folder: number,
  options: CopyOptions,
): Promise<void> {
  for (const name of listNames(source)) {
    options.signal.throwIfAborted();
    const from = `${source}/${name}`;
    const to = pathIn(folder, name);
    // Asynchronous, so that an image with many folders or links does not block the agent.
    const stats = await lstat(diskPath(from));
    if (stats.isDirectory()) {
      mkdirSync(to, 0o700);
      await withFolder(to, async (inner) => {
        await copyTree(from, inner, options);
        copyAccess(stats, inner);
      });
    } else if (stats.isSymbolicLink()) {
      symlinkSync(readlinkSync(diskPath(from), { encoding: "buffer" }), to);
      lchownSync(to, stats.uid, stats.gid);
      lutimesSync(to, stats.atime, stats.mtime);
    } else if (stats.isFile()) {
      const file = openSync(to, "wx", 0o600);
      try {
        await copyFile(diskPath(from), pathOf(file));
        copyAccess(stats, file, options.dropsSetuid ? SETUID_AND_SETGID : 0);
      } finally {
        closeSync(file);
      }
    }
  }
}

/** Gives an opened file or folder the owner, mode and times in `stats`. */
export function copyAccess(stats: Stats, opened: number, droppedBits = 0): void {
  fchownSync(opened, stats.uid, stats.gid);
  fchmodSync(opened, stats.mode & 0o7777 & ~droppedBits);
  futimesSync(opened, stats.atime, stats.mtime);
}

/** Opens a folder for `work`. Rejects if the last part of the path is a link. */
export async function withFolder<T>(
  path: string | Buffer,
  work: (folder: number) => Promise<T>,
): Promise<T> {
  const folder = openSync(path, constants.O_RDONLY | constants.O_DIRECTORY | constants.O_NOFOLLOW);
  try {
    return await work(folder);
  } finally {
    closeSync(folder);
  }
}

/** Returns a path to an opened file or folder, which child processes can use too. */
export function pathOf(opened: number): string {
  return `/proc/${process.pid}/fd/${opened}`;
}

export function pathIn(folder: number, name: string): string | Buffer {
  return diskPath(`${pathOf(folder)}/${name}`);
}

/** Lists a folder. The names need not be UTF-8. */
export function listNames(path: string): readonly string[] {
  return readdirSync(diskPath(path), { encoding: "buffer" }).map(decodeFileName);
}
