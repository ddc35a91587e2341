/**
 * Finds objects that were deleted and not created again. A day of history may be large, so it is
 * read in two passes. The first pass finds the deleted objects. The second pass reads only the
 * changes of the most recently deleted objects.
 */
import type { KubeObject } from "@sagong/api";
import { decodeUtf8, encodeUtf8, prefixEnd } from "@sagong/base";
import { STORE_ROOT } from "../storage/key-path.ts";
import type { StorageEntry } from "../storage/storage.ts";
import { readChangesInRange } from "./follow-changes.ts";
import type { HistoryPartId } from "./history-keys.ts";
import { findNote, AuthorNoteTable } from "./note-table.ts";
import { firstChangePerRevision } from "./one-per-revision.ts";
import type { PastDependencies } from "./past.ts";
import type { RawValue, RecordedChange } from "./record-codec.ts";
import { rangeInPages, type HistoryPartReader } from "./record-reader.ts";

export interface Deletion {
  readonly key: string;
  /** Revision of the delete request. Controllers may have removed the object later. */
  readonly version: number;
  readonly ms: number | undefined;
  /** User who requested the deletion. */
  readonly user: string | undefined;
}

export interface DeletionQuery {
  readonly prefix: string;
  /** Maximum number of deletions. */
  readonly limit: number;
  /** Deletions before this revision are omitted. By default, there is no lower limit. */
  readonly since?: number;
  /** Selects objects by their last state. Default: all. */
  readonly matches?: ((object: KubeObject) => boolean) | undefined;
}

/** The changes that were moved out of the store. */
export interface HistoryRecord {
  readonly reader: HistoryPartReader;
  /** Oldest first. */
  readonly parts: readonly HistoryPartId[];
  /** Revision of the last recorded change. */
  readonly recorded: number;
}

interface FindDependencies extends PastDependencies {
  readonly decode: (key: string, value: RawValue) => StorageEntry;
}

const KEYS_AT_ONCE = 1_000;
/**
 * Maximum number of concurrent store watches, one per object. A request without `limit` would
 * otherwise open all of them at once.
 */
const WATCHES_AT_ONCE = 100;

/** Finds the deletions, latest first. Deletions of one revision are sorted by key. */
export async function findDeletions(
  { prefix, limit, since = 0, matches }: DeletionQuery,
  record: HistoryRecord,
  dependencies: FindDependencies,
): Promise<readonly Deletion[]> {
  const { store, decode, pause } = dependencies;
  const key = encodeUtf8(`${STORE_ROOT}${prefix}`);
  const { header } = await store.range({ key, countOnly: true });
  const now = header?.revision ?? 0;
  const range = { key, rangeEnd: prefixEnd(key), keysOnly: true, limit: KEYS_AT_ONCE };
  const existing = new Set(
    (await rangeInPages(store, { ...range, revision: now })).map((kv) =>
      decodeUtf8(kv.key).slice(STORE_ROOT.length),
    ),
  );
  /** Revision of the last change of each object that is gone. */
  const ends = new Map<string, number>();
  const add = async (changes: readonly RecordedChange[]): Promise<void> => {
    // A key that one transaction has created and deleted never existed.
    const ofGone = changes.filter(
      ({ key: one, version, before }) =>
        before && before.version < version && version >= since && !existing.has(one),
    );
    for (const [one, { version, before }] of new Map(ofGone.map((last) => [last.key, last]))) {
      if (matches) await pause?.();
      if (matches && before && !matches(decode(one, before).object)) ends.delete(one);
      else ends.set(one, version);
    }
  };
  for (const part of record.parts) await add(await record.reader.changesIn(part, prefix));
  const recent = await readChangesInRange(
    { deletedBelow: prefix },
    { after: record.recorded, to: now },
    dependencies,
  );
  await add(recent);
  const latest = [...ends]
    .toSorted(([keyA, a], [keyB, b]) => b - a || (keyA < keyB ? -1 : 1))
    .slice(0, limit);
  return latest.length === 0
    ? []
    : describeDeletions(new Map(latest), record, { ...dependencies, prefix });
}

/**
 * Builds a `Deletion` for each key in `ends`. `ends` maps each key to the object's last revision.
 */
async function describeDeletions(
  ends: ReadonlyMap<string, number>,
  { reader, parts, recorded }: HistoryRecord,
  { notes, decode, prefix, ...dependencies }: FindDependencies & { readonly prefix: string },
): Promise<readonly Deletion[]> {
  const unrecorded = [new AuthorNoteTable(notes.pending), ...(await reader.readPendingNotes())];
  const changes = new Map<string, RecordedChange[]>([...ends].map(([key]) => [key, []]));
  for (const part of parts) {
    const own = (await reader.changesIn(part, prefix)).filter(({ key }) => ends.has(key));
    for (const change of own) changes.get(change.key)?.push(change);
  }
  /** Drops the changes before the delete request, because each contains a whole object. */
  const keep = (some: readonly RecordedChange[]): RecordedChange[] => {
    const from = findDeleteRequest(firstChangePerRevision(some), decode) ?? 0;
    return some.filter(({ version }) => version >= from);
  };
  const describeOne = async ([key, to]: readonly [string, number]): Promise<Deletion> => {
    const recent = await readChangesInRange({ key }, { after: recorded, to, keep }, dependencies);
    await dependencies.pause?.();
    const own = [...(changes.get(key) ?? []).filter(({ version }) => version <= to), ...recent];
    const version = findDeleteRequest(firstChangePerRevision(own), decode) ?? to;
    const { ms, user } =
      findNote(unrecorded, version) ?? (await reader.findNote(parts, version)) ?? {};
    return { key, version, ms, user };
  };
  const deletions: Deletion[] = [];
  for (const waiting = [...ends]; waiting.length > 0;)
    deletions.push(...(await Promise.all(waiting.splice(0, WATCHES_AT_ONCE).map(describeOne))));
  return deletions;
}

/**
 * Finds the revision of the delete request. Later changes, such as the removal of finalizers,
 * belong to the same deletion.
 */
function findDeleteRequest(
  changes: readonly RecordedChange[],
  decode: FindDependencies["decode"],
): number | undefined {
  const isEnding = ({ key, before }: RecordedChange): boolean =>
    before !== undefined && decode(key, before).object.metadata.deletionTimestamp !== undefined;
  return changes.findLast((change) => !isEnding(change))?.version;
}
