/**
 * The files in a backup's folder. Their names sort chronologically:
 *
 *     0000000000000302_2026-12-20T10-00-00.000Z.db   the whole store at revision 302, readable by
 *     etcd's tools
 *     0000000000000303.changes                       every change from revision 303 on
 */
import { readdir, rm } from "node:fs/promises";
import { join } from "node:path";
import { syncFolder } from "@sagong/base/real";

export interface BackupSnapshot {
  readonly path: string;
  readonly revision: number;
  readonly timeMs: number;
}

interface ChangeFile {
  readonly path: string;
  /** The first revision that the file may contain. */
  readonly firstRevision: number;
}

export interface BackupFiles {
  readonly snapshots: readonly BackupSnapshot[];
  readonly changes: readonly ChangeFile[];
}

const REVISION_DIGITS = 16;
const SNAPSHOT = /^(\d{16})_(\d{4}-\d\d-\d\dT)(\d\d)-(\d\d)-(\d\d\.\d{3}Z)\.db$/;
const CHANGES = /^(\d{16})\.changes$/;

export function snapshotName(revision: number, timeMs: number): string {
  return `${padRevision(revision)}_${new Date(timeMs).toISOString().replaceAll(":", "-")}.db`;
}

export function changesName(firstRevision: number): string {
  return `${padRevision(firstRevision)}.changes`;
}

function padRevision(revision: number): string {
  return String(revision).padStart(REVISION_DIGITS, "0");
}

/** Lists the files by revision. Ignores other files. Rejects with Node's error if the folder does not exist. */
export async function listBackup(dir: string): Promise<BackupFiles> {
  const snapshots: BackupSnapshot[] = [];
  const changes: ChangeFile[] = [];
  for (const name of (await readdir(dir)).toSorted()) {
    const path = join(dir, name);
    const [, revision, day = "", hour = "", minute = "", rest = ""] = SNAPSHOT.exec(name) ?? [];
    if (revision !== undefined) {
      const timeMs = Date.parse(`${day}${hour}:${minute}:${rest}`);
      snapshots.push({ path, revision: Number(revision), timeMs });
    }
    const [, first] = CHANGES.exec(name) ?? [];
    if (first !== undefined) changes.push({ path, firstRevision: Number(first) });
  }
  return { snapshots, changes };
}

/** Returns the files with the changes after `revision`. */
export function changeFilesAfter(
  changes: readonly ChangeFile[],
  revision: number,
): readonly ChangeFile[] {
  return changes.filter((_, i) => (changes[i + 1]?.firstRevision ?? Infinity) > revision + 1);
}

/**
 * Removes the files that are not needed to restore any time from `sinceMs` on. Keeps the last
 * snapshot before `sinceMs` and all later files. Removes the oldest files first, so that a crash
 * leaves a shorter backup without gaps. Returns the number of removed files.
 */
export async function pruneBackup(dir: string, sinceMs: number): Promise<number> {
  const { snapshots, changes } = await listBackup(dir);
  const base = snapshots.findLast(({ timeMs }) => timeMs <= sinceMs);
  if (!base) return 0;
  const needed = new Set(changeFilesAfter(changes, base.revision));
  const old = [
    ...snapshots.slice(0, snapshots.indexOf(base)),
    ...changes
      .filter((file) => !needed.has(file))
      .map(({ path, firstRevision }) => ({ path, revision: firstRevision })),
  ].toSorted((a, b) => a.revision - b.revision);
  for (const { path } of old) await rm(path, { force: true });
  if (old.length > 0) await syncFolder(dir);
  return old.length;
}
