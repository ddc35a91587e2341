/** Opens a backup's folder to restore from it or to list its content. */
import { errorText, hasCode } from "@sagong/base";
import type { BackupRecord } from "../../gen/store.ts";
import { DamagedFileError } from "../bolt/damaged-file-error.ts";
import { SnapshotContents, type StoreContents } from "../snapshot-contents.ts";
import { SnapshotFile } from "../snapshot-file.ts";
import { type BackupFiles, changeFilesAfter, listBackup } from "./backup-folder.ts";
import { readRecords } from "./change-records.ts";
import { StateAtRevision } from "./state-at-revision.ts";
import { findRestorable, type RestorableRange } from "./restorable.ts";

/** Selects the state to restore: by time or by revision. Default: the latest state. */
export interface Wanted {
  readonly atMs?: number | undefined;
  readonly revision?: number | undefined;
}

/** Rejects with a readable message if there is no backup or a file of changes is damaged. */
export async function readBackup(dir: string, atMs?: number): Promise<RestorableRange> {
  return findRestorable(await filesOf(dir), recordsOf, atMs);
}

/**
 * Calls `use` with the selected state of the store and its revision. If the backup lacks that
 * state, rejects with an error that gives the available range.
 */
export async function withBackup<T>(
  dir: string,
  { atMs, revision: asked }: Wanted,
  use: (contents: StoreContents, revision: number) => Promise<T>,
): Promise<T> {
  const files = await filesOf(dir);
  const restorable = findRestorable(files, recordsOf, atMs);
  const revision = revisionOf(restorable, { atMs, revision: asked });
  const bases = files.snapshots.filter((snapshot) => snapshot.revision <= revision);
  // Prefers the last snapshot before the requested time, because it has the users and roles of that
  // time.
  const base = bases.findLast(({ timeMs }) => timeMs <= (atMs ?? Infinity)) ?? bases.at(-1);
  if (!base) throw new Error(`${dir}: there is no snapshot up to revision ${revision}`);
  await using file = await SnapshotFile.open(base.path).catch((error: unknown) => {
    throw withFileName(base.path, error);
  });
  try {
    await file.checkHash();
    const contents = new SnapshotContents(file.database);
    const records = function* (): Generator<BackupRecord> {
      for (const { path } of changeFilesAfter(files.changes, base.revision)) yield* recordsOf(path);
    };
    return await use(new StateAtRevision(contents, records, revision), revision);
  } catch (error) {
    throw error instanceof DamagedFileError ? withFileName(base.path, error) : error;
  }
}

function revisionOf(restorable: RestorableRange, { atMs, revision }: Wanted): number {
  const { periods, revisions, revisionAt } = restorable;
  if (atMs !== undefined) {
    if (revisionAt !== undefined) return revisionAt;
    const from = periods.map(({ fromMs, toMs }) => `${timeText(fromMs)} to ${timeText(toMs)}`);
    throw new RangeError(
      `the backup does not contain ${timeText(atMs)}, expected a time from ${from.join(", or from ")}`,
    );
  }
  const last = revisions.at(-1)?.to ?? 0;
  if (revision === undefined) return last;
  if (revisions.some(({ from, to }) => from <= revision && revision <= to)) return revision;
  const ranges = revisions.map(({ from, to }) => `${from} to ${to}`).join(", or from ");
  throw new RangeError(`the backup has no revision ${revision}, expected one from ${ranges}`);
}

/** Whether the backup has all changes since the last snapshot up to `revision`. */
export function hasAllChangesUpTo({ snapshots, changes }: BackupFiles, revision: number): boolean {
  const last = snapshots.at(-1);
  if (!last) return false;
  const files = { snapshots: [last], changes: changeFilesAfter(changes, last.revision) };
  const { revisions } = findRestorable(files, recordsOf);
  return revisions.some(({ from, to }) => from === last.revision && to === revision);
}

function timeText(timeMs: number): string {
  return new Date(timeMs).toISOString();
}

async function filesOf(dir: string): Promise<BackupFiles> {
  const files = await listBackup(dir).catch((error: unknown) => {
    throw hasCode(error, "ENOENT") ? new Error(`${dir}: this folder does not exist`) : error;
  });
  if (files.snapshots.length > 0) return files;
  throw new Error(
    `${dir}: there is no snapshot in this folder; expected a folder that "sagong kv backup" has written`,
  );
}

function* recordsOf(path: string): Generator<BackupRecord> {
  let last: number | undefined;
  try {
    for (const { record } of readRecords(path)) {
      last = record.revision;
      yield record;
    }
  } catch (error) {
    if (!(error instanceof DamagedFileError)) throw error;
    const advice =
      last === undefined
        ? "move it away to restore from the other files"
        : `restore the file from a copy, or truncate it at that offset to restore up to revision ${last}`;
    throw new Error(`${withFileName(path, error).message}; ${advice}`, { cause: error });
  }
}

function withFileName(path: string, error: unknown): Error {
  return new Error(`${path}: ${errorText(error)}`, { cause: error });
}
