/** Opens a backup to restore from it or to list its content. */
import { text } from "node:stream/consumers";
import type { BackupRecord } from "../../gen/store.ts";
import { DamagedFileError } from "../bolt/damaged-file-error.ts";
import { SnapshotContents, type StoreContents } from "../snapshot-contents.ts";
import { SnapshotFile } from "../snapshot-file.ts";
import { type BackupFile, parseFileName, rangeText } from "./backup-files.ts";
import { type History, type HistoryFile, historyOf } from "./backup-history.ts";
import {
  type BackupSource,
  listBackup,
  MissingFileError,
  openFile,
  pathOf,
  recordsOf,
  withFileName,
} from "./backup-reader.ts";
import { findRestorable, type RestorableRange } from "./restorable.ts";
import { readRange } from "./scratch-file.ts";
import { StateAtRevision } from "./state-at-revision.ts";

/** Selects the state to restore: by time or by revision. Default: the latest state. */
export interface Wanted {
  readonly atMs?: number | undefined;
  readonly revision?: number | undefined;
}

export interface BackupStatus extends RestorableRange {
  /** A sentence for each file that is missing. */
  readonly problems: readonly string[];
}

export interface RestoredState {
  readonly revision: number;
  /** A sentence for each missing snapshot. The keys are complete, but users and roles are older. */
  readonly warnings: readonly string[];
}

/** A listing is not atomic, and files may be merged while they are read. */
const LIST_TRIES = 3;

/** Reads all changes. Rejects if there is no backup, or if a file of changes is damaged. */
export function readBackup(source: BackupSource): Promise<BackupStatus> {
  return withHistory(source, async (history, isLastTry) => {
    const { snapshots, changes, missing } = history;
    const named = new Set<string>();
    const files = async function* (): AsyncGenerator<Iterable<BackupRecord>> {
      for (const file of changes) {
        await using opened = await openChanges(source, file, named);
        yield opened.records();
      }
    };
    const problems = missing.map((range) => missingChangesText(source, range));
    if (problems.length > 0 && !isLastTry) throw new MissingFileError();
    const restorable = await findRestorable(snapshots, files());
    const lost = lostSnapshots(history, named, snapshots[0]);
    problems.push(...lost.map(({ name }) => `${pathOf(source, name)} is missing`));
    return { ...restorable, problems };
  });
}

/**
 * Calls `use` with the selected state of the store. If the backup lacks that state, rejects with an
 * error that names the missing file or gives the available range.
 */
export async function withBackup<T>(
  source: BackupSource,
  wanted: Wanted,
  use: (contents: StoreContents, state: RestoredState) => Promise<T>,
): Promise<T> {
  await using stack = new AsyncDisposableStack();
  const { base, records, state } = await withHistory(source, (history) =>
    openState(source, history, wanted, stack),
  );
  try {
    await using file = await SnapshotFile.of(await openFile(source, base.name));
    await file.checkHash();
    const range = { start: base.revision, revision: state.revision };
    return await use(
      new StateAtRevision(new SnapshotContents(file.database), records, range),
      state,
    );
  } catch (error) {
    throw error instanceof DamagedFileError ? withFileName(source, base.name, error) : error;
  }
}

/** The text that was saved with the snapshot of the selected state. Undefined if there is none. */
export function readAttachment(source: BackupSource, wanted: Wanted): Promise<string | undefined> {
  return withHistory(source, async (history, _, files) => {
    const base = baseOf(history, wanted) ?? (await refuse(source, wanted));
    const name = base.name.replace(".db", ".json");
    if (!files.some((file) => file.kind === "json" && file.run.id === base.run.id))
      return undefined;
    await using file = await openFile(source, name);
    return await text(readRange(file, 0, (await file.stat()).size));
  });
}

async function withHistory<T>(
  source: BackupSource,
  read: (history: History, isLastTry: boolean, files: readonly BackupFile[]) => Promise<T>,
): Promise<T> {
  for (let tries = 1; ; tries++) {
    const all = await listBackup(source);
    const owners = new Set(all.filter(({ kind }) => kind === "db").map(({ run }) => run.owner));
    if (owners.size > 1) {
      throw new Error(
        `${source.storage.location} has snapshots of several stores or keys; move away all files whose names lack one of ${[...owners].join(", ")}`,
      );
    }
    const files = all.filter(({ run }) => owners.size === 0 || owners.has(run.owner));
    try {
      const history = historyOf(files);
      if (history.snapshots.length === 0) throw await noSnapshotError(source, history);
      return await read(history, tries === LIST_TRIES, files);
    } catch (error) {
      if (!(error instanceof MissingFileError) || tries === LIST_TRIES) throw error;
    }
  }
}

/** Opens the files of changes from the last snapshot up to the wanted state. `stack` closes them. */
async function openState(
  source: BackupSource,
  history: History,
  wanted: Wanted,
  stack: AsyncDisposableStack,
): Promise<{ base: BackupFile; records: () => Iterable<BackupRecord>; state: RestoredState }> {
  const base = baseOf(history, wanted) ?? (await refuse(source, wanted));
  const { atMs = Infinity, revision: asked = Infinity } = wanted;
  const later = history.changes.filter(({ upTo }) => upTo >= base.revision);
  const lastIndex = later.findIndex(({ timeMs, upTo }) => timeMs > atMs || upTo >= asked);
  const needed = lastIndex === -1 ? later : later.slice(0, lastIndex + 1);
  const end = Math.min(asked, needed.at(-1)?.upTo ?? base.revision);
  const gap = history.missing.find(
    ({ after, revision }) => revision > base.revision && Math.max(after, base.revision) < end,
  );
  if (gap) throw new MissingFileError(missingChangesText(source, gap));
  const named = new Set<string>();
  const opened: OpenChanges[] = [];
  for (const file of needed) opened.push(stack.use(await openChanges(source, file, named)));
  const files = (): Iterable<BackupRecord>[] => opened.map((file) => file.records());
  const { revisions, revisionAt } = await findRestorable([base], files(), wanted.atMs);
  const reached = revisions[0]?.to ?? base.revision;
  const revision = wanted.atMs === undefined ? (wanted.revision ?? reached) : revisionAt;
  const lost = lostSnapshots(history, named, base)
    .filter((file) => file.revision <= asked && file.timeMs <= atMs)
    .map(({ name }) => `${pathOf(source, name)} is missing`);
  if (lost.length > 0 && reached < end) throw new MissingFileError(lost.join("; "));
  if (revision === undefined || revision > reached) return refuse(source, wanted);
  const warnings = lost.map((what) => `${what}: users and roles are from an earlier snapshot`);
  const records = function* (): Generator<BackupRecord> {
    for (const file of files()) yield* file;
  };
  return { base, records, state: { revision, warnings } };
}

/** The last snapshot before the wanted state. It has the users and roles of that time. */
function baseOf({ snapshots }: History, wanted: Wanted): BackupFile | undefined {
  const { atMs = Infinity, revision = Infinity } = wanted;
  return snapshots.findLast((file) => file.revision <= revision && file.timeMs <= atMs);
}

interface OpenChanges extends AsyncDisposable {
  records(): Iterable<BackupRecord>;
}

/** Reading adds the name of the snapshot before the file to `named`. */
async function openChanges(
  source: BackupSource,
  file: HistoryFile,
  named: Set<string>,
): Promise<OpenChanges> {
  const handle = await openFile(source, file.name);
  return {
    *records() {
      for (const record of recordsOf(source, file, handle)) {
        if (record.snapshot !== "") named.add(record.snapshot);
        if (record.revision <= file.upTo) yield record;
      }
    },
    [Symbol.asyncDispose]: () => handle.close(),
  };
}

/** The snapshots among `named` that are newer than `oldest` and are gone. */
function lostSnapshots(
  { snapshots }: History,
  named: ReadonlySet<string>,
  oldest: BackupFile | undefined,
): readonly BackupFile[] {
  return [...named.difference(new Set(snapshots.map(({ name }) => name)))]
    .flatMap((name) => parseFileName(name) ?? [])
    .filter(({ timeMs }) => timeMs > (oldest?.timeMs ?? 0));
}

function missingChangesText(source: BackupSource, range: History["missing"][number]): string {
  const { after, revision } = range;
  const path = pathOf(source, `${rangeText(after, revision)}_*.changes*`);
  return `${path} is missing, with the changes of revisions ${after + 1} to ${revision}; --revision=${after} does not need it`;
}

async function noSnapshotError(source: BackupSource, { changes }: History): Promise<Error> {
  const last = changes.at(-1);
  if (last) {
    await using file = await openFile(source, last.name);
    const [head] = recordsOf(source, last, file);
    if (head?.snapshot) return new MissingFileError(`${pathOf(source, head.snapshot)} is missing`);
  }
  return new Error(
    `${source.storage.location}: there is no snapshot in this folder; expected a folder that "sagong kv backup" has written`,
  );
}

/** Rejects with the range that the backup has. */
async function refuse(source: BackupSource, { atMs, revision }: Wanted): Promise<never> {
  const { periods, revisions } = await readBackup(source);
  if (atMs === undefined) {
    const ranges = revisions.map(({ from, to }) => `${from} to ${to}`).join(", or from ");
    throw new RangeError(`the backup has no revision ${revision}, expected one from ${ranges}`);
  }
  const from = periods.map(({ fromMs, toMs }) => `${timeText(fromMs)} to ${timeText(toMs)}`);
  throw new RangeError(
    `the backup does not contain ${timeText(atMs)}, expected a time from ${from.join(", or from ")}`,
  );
}

function timeText(timeMs: number): string {
  return new Date(timeMs).toISOString();
}
