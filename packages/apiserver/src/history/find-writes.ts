/**
 * Finds the writes of people and programs, latest first. The history is read backwards, piece by
 * piece, and only as far as the caller iterates. No values are kept in memory.
 */
import { isBuiltInUser } from "@sagong/api/access";
import { encodeUtf8 } from "@sagong/base";
import { STORE_ROOT } from "../storage/key-path.ts";
import type { HistoryRecord } from "./find-deletions.ts";
import { type KeyRange, readChangesInRange } from "./follow-changes.ts";
import type { HistoryPartId } from "./history-keys.ts";
import { isQuietKey, quietRanges, rangeOfFolder } from "./listed-changes.ts";
import { AuthorNoteTable, findNote } from "./note-table.ts";
import { candidateNoteParts } from "./parts-near.ts";
import type { PastDependencies } from "./past.ts";
import type { AuthorNote, RecordedChange } from "./record-codec.ts";

export interface WritesQuery {
  /** Only writes with higher revisions. */
  readonly after: number;
  /** Only writes with lower revisions. */
  readonly before: number;
  readonly isWanted: (key: string) => boolean;
}

export interface FoundWrite {
  readonly key: string;
  readonly version: number;
  readonly ms: number | undefined;
  /** Undefined if the author is not known, or not yet. It may be a built-in user. */
  readonly user: string | undefined;
}

/** The revisions after `after`, up to `to`. */
interface Span {
  readonly after: number;
  readonly to: number;
}

/** Writes to busy folders in the first piece that is read from the store. Later pieces grow. */
const FIRST_BUSY_WRITES = 200;
const GROWTH = 8;

export async function* findWrites(
  query: WritesQuery,
  { reader, parts, recorded }: HistoryRecord,
  dependencies: PastDependencies,
): AsyncGenerator<FoundWrite> {
  const { store, notes } = dependencies;
  const { header } = await store.range({ key: encodeUtf8(STORE_ROOT), countOnly: true });
  const to = Math.min(header?.revision ?? 0, query.before - 1);
  const pending = [new AuthorNoteTable(notes.pending), ...(await reader.readPendingNotes())];
  const tablesFor = async (part?: HistoryPartId): Promise<readonly AuthorNoteTable[]> => {
    const near = candidateNoteParts(parts, part);
    return [...pending, ...(await Promise.all(near.map((one) => reader.notesIn(one))))];
  };
  const inStore = { after: Math.max(recorded, query.after), to };
  yield* findInStore(inStore, await tablesFor(), { ...dependencies, isWanted: query.isWanted });
  for (const [at, part] of [...parts.entries()].toReversed()) {
    const after = Math.max(parts[at - 1]?.to ?? 0, query.after);
    const span = { after, to: Math.min(part.to, to) };
    if (span.to <= span.after) continue;
    const tables = await tablesFor(part);
    const busy = new Set(busyWritesIn(span, tables).map(({ busyFolder }) => `/${busyFolder}/`));
    const quiet = (await reader.foldersIn(part)).map((folder) => `/${folder}/`).filter(isQuietKey);
    const found: (readonly RecordedChange[])[] = [];
    for (const prefix of [...quiet, ...busy]) found.push(await reader.changesIn(part, prefix));
    const wanted = found.flat().filter((one) => isIn(span, one) && query.isWanted(one.key));
    yield* withAuthors(wanted, tables);
  }
}

/** Searches the changes that are not recorded yet. */
async function* findInStore(
  whole: Span,
  tables: readonly AuthorNoteTable[],
  dependencies: PastDependencies & Pick<WritesQuery, "isWanted">,
): AsyncGenerator<FoundWrite> {
  const keep = (changes: readonly RecordedChange[]): RecordedChange[] =>
    changes
      .filter(({ key }) => dependencies.isWanted(key))
      .map(({ key, version }) => ({ key, version, before: undefined }));
  const read = async (keys: KeyRange, span: Span): Promise<readonly RecordedChange[]> =>
    keep(await readChangesInRange(keys, { ...span, keep }, dependencies));
  const quiet = (await Promise.all(quietRanges().map((keys) => read(keys, whole)))).flat();
  for (let [to, count] = [whole.to, FIRST_BUSY_WRITES]; to > whole.after; count *= GROWTH) {
    const all = busyWritesIn({ after: whole.after, to }, tables);
    const span = { after: (all[count]?.version ?? whole.after + 1) - 1, to };
    const inSpan = all.filter((note) => isIn(span, note));
    const busy = await Promise.all(
      [...Map.groupBy(inSpan, ({ busyFolder = "" }) => busyFolder)].map(([folder, own]) =>
        read(rangeOfFolder(folder), {
          after: (own.at(-1)?.version ?? to) - 1,
          to: own[0]?.version ?? to,
        }),
      ),
    );
    yield* withAuthors([...quiet.filter((one) => isIn(span, one)), ...busy.flat()], tables);
    to = span.after;
  }
}

/** Latest first. */
function busyWritesIn(span: Span, tables: readonly AuthorNoteTable[]): readonly AuthorNote[] {
  return tables
    .flatMap(({ busyWrites }) => busyWrites.filter((note) => isIn(span, note)))
    .toSorted((a, b) => b.version - a.version);
}

function isIn({ after, to }: Span, { version }: { readonly version: number }): boolean {
  return version > after && version <= to;
}

/** Sorts the changes, and drops repeated ones and those of built-in users. */
function* withAuthors(
  changes: readonly RecordedChange[],
  tables: readonly AuthorNoteTable[],
): Generator<FoundWrite> {
  const sorted = changes.toSorted((a, b) => b.version - a.version || (a.key < b.key ? -1 : 1));
  for (const [at, { key, version }] of sorted.entries()) {
    if (sorted[at - 1]?.key === key && sorted[at - 1]?.version === version) continue;
    const { ms, user } = findNote(tables, version) ?? {};
    const isListed = user === undefined ? isQuietKey(key) : !isBuiltInUser(user);
    if (isListed) yield { key, version, ms, user };
  }
}
