/**
 * Opens databases, and replaces a database with a snapshot. The new database is written beside the
 * old one, and is renamed into place once it is fully on disk. After a crash at any point, either
 * the old or the new database is complete.
 *
 *     <dir>.new ──(complete, synced)──▶ <dir>.ready ──(<dir> is removed)──▶ <dir>
 */
import { errorText } from "@sagong/base";
import { BackendError } from "./backend-error.js";
import { BlockFiles } from "./block-files.js";
import { type BlockUsage, DatabaseFolder, type DatabaseLocation } from "./database-folder.js";
import type { Database } from "./databases.js";
import { decodeSnapshot } from "./snapshot-format.js";
import type { SnapshotInstallHooks } from "./state-medium.js";

export interface OpenFolderOptions extends DatabaseLocation {
  /**
   * Maximum bytes that are written before LevelDB must sort them into a table and begin a new log.
   * Default: 16 MiB.
   */
  readonly bufferedBytesMax?: number;
}

const BUFFERED_BYTES_MAX = 16 * 1024 * 1024;
/** LevelDB's messages about files that have changed or disappeared since it wrote them. */
const DAMAGED = /^Corruption:|No such file or directory/;

export function bufferedBytesMax(place: OpenFolderOptions): number {
  return place.bufferedBytesMax ?? BUFFERED_BYTES_MAX;
}

/** Rejects with `BackendError` if the database is damaged or another process has it open. */
export async function openFolder(
  place: OpenFolderOptions,
  census?: BlockUsage,
): Promise<DatabaseFolder> {
  try {
    return await open(place, census);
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

/** Whether `error` or one of its causes reports damaged or missing files. */
export function isCorruptionError(error: unknown): boolean {
  for (let cause = error; cause instanceof Error; cause = cause.cause) {
    if (DAMAGED.test(cause.message)) return true;
    if (cause instanceof BackendError && cause.isDamage) return true;
  }
  return false;
}

async function open(place: OpenFolderOptions, census?: BlockUsage): Promise<DatabaseFolder> {
  const { dir, databases, blockFiles } = place;
  // LevelDB would start a new log on its own at this limit, so the limit is set too high to be
  // reached (L4).
  const db: Database = await databases.open(dir, { writeBufferBytes: 2 * bufferedBytesMax(place) });
  try {
    // The block files are opened after the database, because opening the database locks the folder.
    const files = await BlockFiles.open(databases.files(dir), blockFiles?.fileBytesMax);
    return new DatabaseFolder(place, { db, files, ...(census && { census }) });
  } catch (error) {
    await db.close();
    throw error;
  }
}

/** Writes a snapshot into a database of its own. The database is on disk when this resolves. */
export async function writeSnapshot(
  place: OpenFolderOptions,
  snapshot: {
    readonly chunks: AsyncIterable<Uint8Array>;
    readonly inspect: SnapshotInstallHooks["inspect"];
  },
): Promise<BlockUsage | undefined> {
  await place.databases.remove(place.dir);
  const folder = await openFolder(place);
  try {
    for await (const pairs of decodeSnapshot(snapshot.chunks)) {
      await folder.stage(pairs.map(([key, value]) => ({ key, value })));
      await folder.write({ sync: false });
    }
    await snapshot.inspect(folder.scan());
  } finally {
    await folder.close();
  }
  await place.databases.syncContents(place.dir);
  return folder.census;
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

/**
 * Finishes an interrupted installation if `<dir>.ready` exists. That folder holds a complete
 * snapshot.
 */
export async function finishSwap({ dir, databases }: OpenFolderOptions): Promise<void> {
  await databases.remove(`${dir}.new`);
  if (!(await databases.exists(`${dir}.ready`))) return;
  // The order matters: the old database may be removed only after the name of the new one is on
  // disk.
  await databases.syncNames(dir);
  await databases.remove(dir);
  await databases.rename(`${dir}.ready`, dir);
  await databases.syncNames(dir);
}
