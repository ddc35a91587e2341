/**
 * Keeps all versions of a key in one table of a level. classic-level contains LevelDB 1.20, which can
 * split them over two tables and then move only the newer version to the next level. A read then
 * returns the older version (https://github.com/google/leveldb/issues/320).
 *
 * LevelDB keeps several versions of a key only for an open snapshot, and classic-level holds a
 * snapshot for each iterator.
 */
import { existsSync } from "node:fs";
import { readFile, writeFile } from "node:fs/promises";
import { join } from "node:path";
import type * as Library from "classic-level";

export type Level = Library.ClassicLevel<Uint8Array, Uint8Array>;

/** LevelDB's file with the name of its manifest. Each opening writes a new name. */
const CURRENT = "CURRENT";
/** A copy of `CURRENT` from the last opening by a release that does not split keys. */
const OPENED = "OPENED";
/**
 * A merge takes this much of a level in one step. LevelDB permits 1 GiB, but multiplies the size by
 * 10 in 32 bits. At exactly 1 GiB the product is negative, and each pair gets a file of its own.
 */
const TABLE_BYTES_MAX = 1023 * 1024 * 1024;
/** Unused keys below and above all others. */
const FIRST = new Uint8Array(0);
const LAST = new Uint8Array(64).fill(0xff);

/**
 * Returns a stand-in for the snapshot, whose iterators continue after the snapshot is closed. LevelDB
 * needs the snapshot only to create an iterator. The iterator itself keeps the tables that it reads.
 */
export function forLastingIterators(snapshot: Library.Snapshot): Library.Snapshot {
  const doNothing = { value: (): void => {} };
  return Object.create(snapshot, { ref: doNothing, unref: doNothing });
}

/** Whether an earlier release may have been the last to open the database. */
export async function mayHaveSplitKeys(dir: string): Promise<boolean> {
  if (!existsSync(join(dir, CURRENT))) return false;
  if (!existsSync(join(dir, OPENED))) return true;
  return !(await readFile(join(dir, CURRENT))).equals(await readFile(join(dir, OPENED)));
}

/** The record needs no sync. If it is lost, the next opening merges the tables once more. */
export async function recordOpening(dir: string): Promise<void> {
  await writeFile(join(dir, OPENED), await readFile(join(dir, CURRENT)), { mode: 0o600 });
}

/** Rewrites all tables of a closed database, and keeps only the latest version of each key. */
export async function mergeTables(db: Level): Promise<void> {
  await db.open({ maxFileSize: TABLE_BYTES_MAX });
  try {
    // LevelDB rewrites only those tables of the last level that newer entries overlap. The two
    // deletions overlap all of them, and the snapshot keeps the deletions on their way there.
    const snapshot = db.snapshot();
    await db.batch().del(FIRST).del(LAST).write();
    await db.compactRange(FIRST, LAST);
    await snapshot.close();
    // LevelDB reports a failed merge only to the next write.
    await db.del(LAST, { sync: true });
  } finally {
    await db.close();
  }
}
