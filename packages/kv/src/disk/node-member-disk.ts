/**
 * A data directory on Node's file system:
 *
 *     <data-dir>/member/identity.json   cluster, member and the other members, written once
 *     <data-dir>/member/store/          the backend (LevelDB, files of blocks); its LOCK is the
 *                                       directory's lock
 *     <data-dir>/member/log/            raft's log
 *     <data-dir>/member/ballast-*       space that is released when the disk is full
 *     <data-dir>/member/replaced-N.db   a state that differed from the majority's
 *
 * After a takeover, `member` holds etcd's files, and ours are in `member/sagong`.
 *
 * Two processes would destroy the directory. Therefore the backend is opened first, because LevelDB
 * locks its folder. This is an advisory lock on the open file. The kernel releases it when the
 * process ends for any reason.
 */
import { existsSync, statfsSync, statSync } from "node:fs";
import { open, readFile } from "node:fs/promises";
import { dirname, join } from "node:path";
import { errorText, hasCode, reserveBytesOf } from "@sagong/base";
import { diskSpace, makeFolders, renamePath, syncFolder } from "@sagong/base/real";
import { nodeLogFiles } from "@sagong/raft";
import { FILE_BYTES_MAX } from "../backend/block-files.ts";
import { DiskBudget, type DiskMeasurement } from "../backend/disk-budget.ts";
import { LevelBackend } from "../backend/level-backend.ts";
import { levelDatabases, probeLock } from "../backend/level-databases.ts";
import { BUFFERED_BYTES_MAX, readyPath } from "../backend/open-folder.ts";
import type { StateMedium } from "../backend/state-medium.ts";
import { DataDirError } from "./data-dir-error.ts";
import { saveReplacedState } from "./save-replaced-state.ts";
import { useWalDir } from "./wal-dir.ts";
import { fileLogMethods, type MediumOptions, type MemberDisk } from "./member-disk.ts";

/**
 * Maximum share of the disk for one block file. A file's live blocks are copied before the file is
 * removed, and the copy must fit into a small disk's reserve.
 */
const BLOCK_FILE_SHARE = 1 / 64;
/** Maximum share of the disk for LevelDB's log. LevelDB's own merges must fit into the reserve. */
const BUFFER_SHARE = 1 / 256;
/** ext4 reports up to 2 % of its blocks, and at most this many, as free although even root cannot use them. */
const INTERNAL_BLOCKS_MAX = 4_096;
/** The log's own disk is nearly full below this many reserves. */
const LOG_RESERVES = 4;

/** The folder for our files beside etcd's, in `member` and in `--wal-dir`. */
export const TAKEOVER_FOLDER = "sagong";

/** `givenWalDir` is a separate location for the log. */
export function nodeMemberDisk(root: string, givenWalDir?: string): MemberDisk {
  const below = existsSync(join(root, "member", TAKEOVER_FOLDER)) ? [TAKEOVER_FOLDER] : [];
  const member = join(root, "member", ...below);
  const walDir = givenWalDir === undefined ? undefined : join(givenWalDir, ...below);
  const storeDir = join(member, "store");
  const logDir = join(member, "log");
  const identityFile = join(member, "identity.json");
  return {
    root,
    identityFile,
    prepare: () =>
      prepare({ root, member, logDir, walDir, identityFile, folders: [storeDir, logDir] }),
    openMedium: (options) => openMedium(options, { root, storeDir, walDir }),
    readIdentity: () => readText(identityFile),
    writeIdentity: (text) => writeDurably(identityFile, text),
    ...fileLogMethods(nodeLogFiles(logDir)),
    diskSpace: () => {
      const isSwapping = existsSync(readyPath(storeDir));
      return measureDiskSpace(root, [identityFile, logDir, ...(isSwapping ? [] : [storeDir])]);
    },
    saveReplaced: (state) => saveReplacedState(member, state),
  };
}

/** Creates the directories. Refuses a directory that belongs to the original etcd. */
async function prepare(dir: {
  readonly root: string;
  readonly member: string;
  readonly logDir: string;
  readonly walDir: string | undefined;
  readonly identityFile: string;
  readonly folders: readonly string[];
}): Promise<void> {
  refuseEtcdDataDir(dir.root, dir.member);
  try {
    if (dir.walDir !== undefined) {
      const isKnown = (await readText(dir.identityFile)) !== undefined;
      await useWalDir({ usual: dir.logDir, wanted: dir.walDir, isKnown });
    }
    for (const folder of dir.folders) await makeFolders(folder);
    // A killed process may have left unsynced file names that this process relies on.
    await syncFolder(dir.member);
  } catch (error) {
    if (error instanceof DataDirError) throw error;
    throw new DataDirError(`Cannot use the data directory ${dir.root}: ${errorText(error)}`, {
      cause: error,
    });
  }
}

/** Called before anything is written to the directory. */
function refuseEtcdDataDir(root: string, member: string): void {
  if (!holdsEtcdFiles(member)) return;
  throw new DataDirError(
    `Cannot use the data directory ${root}: it holds the files of an original etcd, which are taken ` +
      `over only without --follow, and if ${member} holds no data of Sagong; choose another ` +
      `--data-dir, or move the unwanted files away`,
  );
}

export function holdsEtcdFiles(member: string): boolean {
  return ["wal", "snap"].some((name) => existsSync(join(member, name)));
}

async function openMedium(
  options: MediumOptions,
  dir: { readonly root: string; readonly storeDir: string; readonly walDir: string | undefined },
): Promise<StateMedium> {
  const { totalBytes } = await diskSpace(dir.root);
  const fileBytesMax = Math.min(FILE_BYTES_MAX, Math.ceil(BLOCK_FILE_SHARE * totalBytes));
  try {
    // The backend may remove files before it takes the lock.
    const refusal = await probeLock(dir.storeDir);
    if (isLocked(refusal)) throw refusal;
    return await LevelBackend.open({
      ...options,
      blockFiles: { fileBytesMax },
      bufferedBytesMax: Math.min(BUFFERED_BYTES_MAX, Math.ceil(BUFFER_SHARE * totalBytes)),
      space: new DiskBudget(
        () => measureFullerDisk(dir.root, dir.walDir),
        levelDatabases.files(dirname(dir.storeDir)),
      ),
      dir: dir.storeDir,
      databases: levelDatabases,
    });
  } catch (error) {
    if (!isLocked(error)) throw error;
    throw new DataDirError(
      `Cannot use the data directory ${dir.root}: another process uses it; stop that process, ` +
        `or choose another directory with --data-dir`,
      { cause: error },
    );
  }
}

/** The log's disk counts only when it is nearly full, because it needs no room for the keys. */
async function measureFullerDisk(
  root: string,
  walDir: string | undefined,
): Promise<DiskMeasurement> {
  const data = await measureDiskSpace(root, []);
  if (walDir === undefined) return data;
  const log = await measureDiskSpace(walDir, []);
  const fuller = freeReserves(log) < Math.min(freeReserves(data), LOG_RESERVES) ? log : data;
  return { ...fuller, logFreeBytes: log.freeBytes };
}

function freeReserves(disk: DiskMeasurement): number {
  return disk.freeBytes / reserveBytesOf(disk);
}

/**
 * The folders in `needed` have existed since startup. If one was removed, the process could still
 * write to its open files, but that data would be lost.
 */
async function measureDiskSpace(root: string, needed: readonly string[]): Promise<DiskMeasurement> {
  try {
    // The kernel answers from memory. Another thread would add two wake-ups to each call.
    for (const path of needed) statSync(path);
    const { bavail, bfree, blocks, bsize } = statfsSync(root);
    const rootBlocks = bfree - bavail - Math.min(INTERNAL_BLOCKS_MAX, Math.ceil(blocks / 40));
    const privilegedBytes = process.geteuid?.() === 0 ? Math.max(0, rootBlocks) * bsize : 0;
    return { freeBytes: bavail * bsize, totalBytes: blocks * bsize, privilegedBytes };
  } catch (error) {
    if (!hasCode(error, "ENOENT")) throw error;
    throw new DataDirError(
      `the data directory ${root} was removed or emptied under the running member`,
      { cause: error },
    );
  }
}

export function isLocked(error: unknown): boolean {
  for (let cause = error; cause instanceof Error; cause = cause.cause) {
    if (hasCode(cause, "LEVEL_LOCKED")) return true;
  }
  return false;
}

async function readText(path: string): Promise<string | undefined> {
  try {
    return await readFile(path, "utf8");
  } catch (error) {
    // Both errors mean that there is no record. prepare() checks whether the directory can be used.
    if (hasCode(error, "ENOENT", "ENOTDIR")) return undefined;
    throw new DataDirError(`Cannot read ${path}`, { cause: error });
  }
}

/** Resolves when the file and its name are on disk. After a crash, the file is either complete or unchanged. */
async function writeDurably(path: string, text: string): Promise<void> {
  const temporary = `${path}.tmp`;
  const file = await open(temporary, "w", 0o600);
  try {
    await file.writeFile(text);
    await file.sync();
  } finally {
    await file.close();
  }
  await renamePath(temporary, path);
  await syncFolder(dirname(path));
}
