/**
 * Opens databases, and replaces a database with a snapshot. The new database is written beside the
 * old one, and is renamed into place once it is fully on disk. After a crash at any point, either
 * the old or the new database is complete.
 *
 *     <dir>.new ──(complete, synced)──▶ <dir>.ready ──(<dir> is removed)──▶ <dir>
 */
import { errorText } from "@sagong/base";
import { BackendError } from "./backend-error.ts";
import { BlockFiles } from "./block-files.ts";
import { DatabaseFolder, type DatabaseLocation } from "./database-folder.ts";
import type { Database } from "./databases.ts";
import { DiskIndexFiles } from "./disk-index-files.ts";
import { takeFileParts } from "./index-file-parts.ts";
import { retryWhenFull } from "./retry-when-full.ts";
import { decodeSnapshot } from "./snapshot-format.ts";

export interface OpenFolderOptions extends DatabaseLocation {
  /**
   * Maximum bytes that are written before LevelDB must sort them into a table and begin a new log.
   * Default: 4 MiB.
   */
  readonly bufferedBytesMax?: number;
}

export const BUFFERED_BYTES_MAX: number = 4 * 1024 * 1024;
/** A start counts this many batches of references. Those of a larger store are counted later. */
const COUNTS_AT_START = 4;
/**
 * LevelDB's messages about files that have changed or disappeared since it wrote them. It reports a
 * table that is too short as an invalid argument (util/env_posix.cc).
 */
const DAMAGED = /^Corruption:|No such file or directory|\.ldb: Invalid argument$/;

export function bufferedBytesMax(place: OpenFolderOptions): number {
  return place.bufferedBytesMax ?? BUFFERED_BYTES_MAX;
}

/** Rejects with `BackendError` if the database is damaged or another process has it open. */
export async function openFolder(place: OpenFolderOptions): Promise<DatabaseFolder> {
  try {
    return await open(place);
  } catch (error) {
    const cause = error instanceof Error && error.cause instanceof Error ? error.cause : error;
    const why = errorText(cause);
    const isDamage = isCorruptionError(error);
    const advice = isDamage ? "; restore this member from its peers or a backup" : "";
    throw new BackendError(`Cannot open the database in ${place.dir}: ${why}${advice}`, {
      cause: error,
      isDamage,
    });
  }
}

/** Frees space for LevelDB, which writes when it opens. The last resort is the index, which can be built again. */
export async function makeRoomToOpen({ dir, databases, space }: OpenFolderOptions): Promise<void> {
  await space?.measure();
  if (!space?.wantsMeasurement || !(await databases.exists(dir))) return;
  // LevelDB copies its log into a table.
  if (await space.keepFor(await databases.logBytes(dir), () => space.prepareStart())) return;
  const files = databases.files(dir);
  await (await DiskIndexFiles.open(files)).removeAll();
  await files.syncNames();
  await space.measure();
}

/** Whether `error` or one of its causes reports damaged or missing files. */
export function isCorruptionError(error: unknown): boolean {
  for (let cause = error; cause instanceof Error; cause = cause.cause) {
    if (DAMAGED.test(cause.message)) return true;
    if (cause instanceof BackendError && cause.isDamage) return true;
  }
  return false;
}

async function open(place: OpenFolderOptions): Promise<DatabaseFolder> {
  const { dir, databases, blockFiles, space } = place;
  const makeRoom = async (): Promise<void> => space?.releaseBallast();
  // LevelDB would start a new log on its own at this limit, so the limit is set too high to be
  // reached (L4).
  const db: Database = await databases.open(dir, {
    writeBufferBytes: 2 * bufferedBytesMax(place),
    mergeBytesMax: space?.cureBytesMax,
    makeRoom,
  });
  const opened: { close(): Promise<void> }[] = [db];
  try {
    const own = retryWhenFull(databases.files(dir), makeRoom);
    // Our files are opened after the database, because opening the database locks the folder.
    const files = await BlockFiles.open(own, blockFiles?.fileBytesMax);
    opened.unshift(files);
    const indexFiles = await DiskIndexFiles.open(own, space);
    opened.unshift(indexFiles);
    const folder = new DatabaseFolder(place, { db, files, indexFiles });
    for (let i = 0; i < COUNTS_AT_START && !(await folder.countReferences()); i++);
    await folder.removeUnreferenced();
    return folder;
  } catch (error) {
    for (const one of opened) await one.close();
    throw error;
  }
}

/** Writes a snapshot into a database of its own. The database is on disk when this resolves. */
export async function writeSnapshot(
  place: OpenFolderOptions,
  chunks: AsyncIterable<Uint8Array>,
): Promise<void> {
  await place.databases.remove(place.dir);
  const folder = await openFolder(place);
  try {
    for await (const batch of decodeSnapshot(chunks)) {
      if (place.space?.wantsMeasurement) await place.space.measure();
      if (place.space?.mayCopy === false) {
        throw new Error("the disk is full, expected room for the snapshot beside the current data");
      }
      const pairs = takeFileParts(batch, folder.indexFiles);
      await folder.stage(pairs.map(([key, value]) => ({ key, value })));
      await folder.write({ sync: false });
    }
  } finally {
    await folder.close();
  }
  await place.databases.syncContents(place.dir);
}

/**
 * Renames the damaged database, and keeps it until a snapshot has been installed: it may be the last
 * copy of the data.
 */
export async function quarantine({ dir, databases }: OpenFolderOptions): Promise<void> {
  const aside = quarantinePath(dir);
  if (await databases.exists(aside)) await databases.remove(dir);
  else if (await databases.exists(dir)) await databases.rename(dir, aside);
  await databases.syncNames(dir);
}

/** Removes the damaged database. A complete snapshot has replaced it, so nobody needs it any more. */
export async function removeQuarantined({ dir, databases }: OpenFolderOptions): Promise<void> {
  if (await databases.exists(quarantinePath(dir))) await databases.remove(quarantinePath(dir));
}

function quarantinePath(dir: string): string {
  return `${dir}.damaged`;
}

/** While this folder exists, `dir` itself may be missing. */
export function readyPath(dir: string): string {
  return `${dir}.ready`;
}

/**
 * Finishes an interrupted installation if `<dir>.ready` exists. That folder holds a complete
 * snapshot.
 */
export async function finishSwap({ dir, databases }: OpenFolderOptions): Promise<void> {
  await databases.remove(`${dir}.new`);
  if (!(await databases.exists(readyPath(dir)))) return;
  // The order matters: the old database may be removed only after the name of the new one is on
  // disk.
  await databases.syncNames(dir);
  await databases.remove(dir);
  await databases.rename(readyPath(dir), dir);
  await databases.syncNames(dir);
}
