/**
 * Copies a folder of an image into a volume, with owners, modes and times. A running container may
 * change the volume at the same time. Therefore each entry is created in an opened folder and
 * changed through its own descriptor, so that no link is ever followed.
 */
import {
  closeSync,
  constants,
  createReadStream,
  fchmodSync,
  fchownSync,
  futimesSync,
  lchownSync,
  linkSync,
  lutimesSync,
  mkdirSync,
  openSync,
  readdirSync,
  readlinkSync,
  type Stats,
  symlinkSync,
  writeFile,
} from "node:fs";
import { copyFile, lstat } from "node:fs/promises";
import { promisify } from "node:util";
import { decodeFileName, diskPath } from "../../../../images/tar/file-name.ts";

export interface CopyOptions {
  /** Whether programs lose their setuid and setgid bits. */
  readonly dropsSetuid: boolean;
  readonly signal: AbortSignal;
}

const SETUID_AND_SETGID = 0o6000;
/**
 * Larger files are copied in chunks, so that the copy can be aborted and does not monopolize the
 * thread pool.
 */
const PART_BYTES = 1024 * 1024;

interface CopyState extends CopyOptions {
  /** The opened folder that gets the copy. */
  readonly top: number;
  /** Copied files that have several hard links. Maps device and inode to the path below `top`. */
  readonly linked: Map<string, readonly string[]>;
}

/** Copies the content of `source` into the opened folder. Devices, pipes and sockets are left out. */
export function copyTree(source: string, folder: number, options: CopyOptions): Promise<void> {
  return copyFolder(source, { folder, path: [] }, { ...options, top: folder, linked: new Map() });
}

async function copyFolder(
  source: string,
  { folder, path }: { readonly folder: number; readonly path: readonly string[] },
  copy: CopyState,
): Promise<void> {
  for (const name of listNames(source)) {
    copy.signal.throwIfAborted();
    const from = `${source}/${name}`;
    const to = pathIn(folder, name);
    // Asynchronous, so that an image with many folders or links does not block the agent.
    const stats = await lstat(diskPath(from));
    if (stats.isDirectory()) {
      mkdirSync(to, 0o700);
      await withFolder(to, async (inner) => {
        await copyFolder(from, { folder: inner, path: [...path, name] }, copy);
        copyMetadata(stats, inner);
      });
    } else if (stats.isSymbolicLink()) {
      symlinkSync(readlinkSync(diskPath(from), { encoding: "buffer" }), to);
      lchownSync(to, stats.uid, stats.gid);
      lutimesSync(to, stats.atime, stats.mtime);
    } else if (stats.isFile()) {
      const first =
        stats.nlink > 1 ? await findEarlierCopy(from, [...path, name], copy) : undefined;
      await (first ? linkFile(copy.top, first, to) : copyOneFile(from, to, { ...copy, stats }));
    }
  }
}

/**
 * Returns the path of an earlier copy of the file. If there is no earlier copy, records `path` as
 * the first one.
 */
async function findEarlierCopy(
  from: string,
  path: readonly string[],
  { linked }: CopyState,
): Promise<readonly string[] | undefined> {
  // An overlay's inode numbers may be too large for a `number`.
  const { dev, ino } = await lstat(diskPath(from), { bigint: true });
  const first = linked.get(`${dev}:${ino}`);
  if (!first) linked.set(`${dev}:${ino}`, path);
  return first;
}

/**
 * Makes a hard link to the file at `path` below the opened folder. Follows no symlinks in the path.
 */
async function linkFile(
  folder: number,
  [name = "", ...rest]: readonly string[],
  to: string | Buffer,
): Promise<void> {
  if (rest.length === 0) linkSync(pathIn(folder, name), to);
  else await withFolder(pathIn(folder, name), (inner) => linkFile(inner, rest, to));
}

async function copyOneFile(
  from: string,
  to: string | Buffer,
  { stats, signal, dropsSetuid }: CopyOptions & { readonly stats: Stats },
): Promise<void> {
  const file = openSync(to, "wx", 0o600);
  try {
    if (stats.size <= PART_BYTES) {
      await copyFile(diskPath(from), fdPathOf(file));
    } else {
      const parts = createReadStream(diskPath(from), { highWaterMark: PART_BYTES, signal });
      for await (const part of parts as AsyncIterable<Buffer>)
        await promisify(writeFile)(file, part);
    }
    copyMetadata(stats, file, dropsSetuid ? SETUID_AND_SETGID : 0);
  } finally {
    closeSync(file);
  }
}

/** Gives an opened file or folder the owner, mode and times in `stats`. */
export function copyMetadata(stats: Stats, opened: number, droppedBits = 0): void {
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
export function fdPathOf(opened: number): string {
  return `/proc/${process.pid}/fd/${opened}`;
}

export function pathIn(folder: number, name: string): string | Buffer {
  return diskPath(`${fdPathOf(folder)}/${name}`);
}

/** Lists a folder. The names need not be UTF-8. */
export function listNames(path: string): readonly string[] {
  return readdirSync(diskPath(path), { encoding: "buffer" }).map(decodeFileName);
}
