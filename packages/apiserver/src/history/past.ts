/**
 * Reads past states of the cluster. Revisions that are still in the store are read directly. An
 * older state is rebuilt by starting at the last recorded revision and reverting the recorded
 * changes.
 */
import { ApiError, badRequest, expiredError, HISTORY_START, type Pause } from "@sagong/api";
import { type Clock, encodeUtf8, prefixEnd } from "@sagong/base";
import { type EtcdClient, isEtcdError, type KeyValue } from "@sagong/kv/client";
import { keyBelowRoot, STORE_ROOT } from "../storage/key-path.ts";
import type { StorageEntry, StoredItem } from "../storage/storage.ts";
import { succeedsUnlessCompacted } from "./compacted-revisions.ts";
import { type Deletion, type DeletionQuery, findDeletions } from "./find-deletions.ts";
import { findWrites, type FoundWrite, type WritesQuery } from "./find-writes.ts";
import { readChangesInRange, type RevisionRange } from "./follow-changes.ts";
import { isExcludedFromHistory, type HistoryPartId } from "./history-keys.ts";
import { ALL_CHANGES, keepChangesForPage, selectPage, type PageQuery } from "./history-page.ts";
import { parseMoment, formatTimeToSeconds } from "./moment.ts";
import { findNote, AuthorNoteTable } from "./note-table.ts";
import { firstChangePerRevision } from "./one-per-revision.ts";
import { candidateNoteParts } from "./parts-near.ts";
import { folderOf, type RawValue, type RecordedChange } from "./record-codec.ts";
import { rangeInPages, HistoryPartReader } from "./record-reader.ts";
import { readState, type RecordingState, type StoredState } from "./record-state.ts";
import { StoredAuthors } from "./stored-authors.ts";
import type { WriteAuthors } from "./write-authors.ts";

export interface PastDependencies {
  readonly store: Pick<EtcdClient, "range" | "watch">;
  readonly clock: Clock;
  /** This server's author notes that are not in the store yet. */
  readonly notes: Pick<WriteAuthors, "pending">;
  /** Decodes a value in the same way as the storage does. */
  readonly read: (kv: KeyValue) => StorageEntry;
  /**
   * The storage provides this check. Older versions of etcd report a watch's progress too early.
   */
  readonly supportsProgressRequests: () => Promise<boolean>;
  /** Lets other requests run between objects. Default: reads never pause. */
  readonly pause?: Pause | undefined;
}

export interface Moment {
  readonly revision: number;
  readonly ms: number;
}

export interface ObjectChange {
  readonly version: number;
  readonly ms: number | undefined;
  readonly user: string | undefined;
  /** The object after the change; undefined if it was deleted. */
  readonly after: StorageEntry | undefined;
}

export interface ObjectHistory {
  /** The object before these changes; undefined if it did not exist. */
  readonly first: StorageEntry | undefined;
  /** Oldest first. */
  readonly changes: readonly ObjectChange[];
  /**
   * Pass this as `before` to get the next page of older changes. Undefined if there are no older
   * changes.
   */
  readonly next?: number | undefined;
  /** Whether the size limit ended the page before it reached `limit` changes. */
  readonly isFull?: boolean;
}

const KEYS_AT_ONCE = 1_000;
/**
 * Maximum attempts of a read. During a read, the recorded history may grow and the store may be
 * compacted.
 */
const MAX_ATTEMPTS = 3;

export class HistoryReader {
  readonly #dependencies: PastDependencies;
  readonly #record: HistoryPartReader;

  constructor(dependencies: PastDependencies) {
    this.#dependencies = dependencies;
    this.#record = new HistoryPartReader(dependencies.store, new StoredAuthors(dependencies));
  }

  /**
   * Resolves a moment. Rejects with `ApiError`: BadRequest if it is invalid, Expired if the history
   * does not go back that far.
   */
  async resolveMoment(text: string): Promise<Moment> {
    const { store, clock } = this.#dependencies;
    const asked = parseMoment(text, clock.wallMs());
    if ("ms" in asked) return { revision: await this.#revisionAt(asked.ms), ms: asked.ms };
    const { revision } = asked;
    const { header } = await store.range({ key: encodeUtf8(STORE_ROOT), countOnly: true });
    const latest = header?.revision ?? 0;
    if (revision > latest) {
      throw badRequest(
        `revision ${revision} is in the future: the latest is ${latest}, and only the past can be read`,
      );
    }
    const state = (await readState(store))?.state;
    const isThere = (state && revision >= state.since) || (await this.#isInStore(revision));
    if (!isThere) throw await this.#expiredError(state);
    return { revision, ms: await this.#timeOf(revision, state) };
  }

  /** All objects with a prefix, sorted by key. Rejects with `ApiError` Expired. */
  async list(prefix: string, revision: number): Promise<readonly StoredItem[]> {
    const values = await this.#valuesAt(prefix, revision);
    const items: StoredItem[] = [];
    for (const [key, value] of [...values].toSorted(([a], [b]) => (a < b ? -1 : 1))) {
      await this.#dependencies.pause?.();
      items.push({ key, ...this.#decodeEntry(key, value) });
    }
    return items;
  }

  async get(key: string, revision: number): Promise<StorageEntry | undefined> {
    const value = (await this.#valuesAt(key, revision)).get(key);
    return value && this.#decodeEntry(key, value);
  }

  async readCurrent(key: string): Promise<StorageEntry | undefined> {
    const { store, read } = this.#dependencies;
    const { kvs } = await store.range({ key: encodeUtf8(`${STORE_ROOT}${key}`) });
    return kvs[0] && read(kvs[0]);
  }

  /** The revision at which the present object was created. Undefined if there is none. */
  async findCreateRevision(key: string): Promise<number | undefined> {
    const range = { key: encodeUtf8(`${STORE_ROOT}${key}`), keysOnly: true };
    return (await this.#dependencies.store.range(range)).kvs[0]?.createRevision;
  }

  /** Returns one object's recorded changes. Only the requested page is kept in memory. */
  async changes(key: string, page: PageQuery = ALL_CHANGES): Promise<ObjectHistory> {
    for (let attempt = 1; ; attempt++) {
      const known = await this.#readUnbrokenState();
      const found = await this.#readChangesPage(key, known?.state, page);
      const isWhole = (await this.#readUnbrokenState())?.version === known?.version;
      if (isWhole || attempt === MAX_ATTEMPTS) return found;
    }
  }

  /** Deleted objects that do not exist now, latest first. */
  async listDeletions(query: DeletionQuery): Promise<readonly Deletion[]> {
    const state = (await this.#readUnbrokenState())?.state;
    const decode = (key: string, value: RawValue): StorageEntry => this.#decodeEntry(key, value);
    const recorded = state?.recorded ?? 0;
    const parts = await this.#partsBetween(state?.since ?? 0, recorded);
    const record = { reader: this.#record, parts, recorded };
    return findDeletions(query, record, { ...this.#dependencies, decode });
  }

  /** The writes of people and programs, latest first. */
  async *listWrites(query: WritesQuery): AsyncGenerator<FoundWrite> {
    const state = (await this.#readUnbrokenState())?.state;
    const recorded = state?.recorded ?? 0;
    const parts = await this.#partsBetween(state?.since ?? 0, recorded);
    yield* findWrites(query, { reader: this.#record, parts, recorded }, this.#dependencies);
  }

  /**
   * Returns the state of the recorded history. Returns undefined if the store has compacted
   * unrecorded changes. The history then has a gap, and the next recorder run deletes the history.
   */
  async #readUnbrokenState(): Promise<StoredState | undefined> {
    const stored = await readState(this.#dependencies.store);
    return stored && (await this.#isInStore(stored.state.recorded)) ? stored : undefined;
  }

  async #readChangesPage(
    key: string,
    state: RecordingState | undefined,
    page: PageQuery,
  ): Promise<ObjectHistory> {
    const { notes, pause } = this.#dependencies;
    const unrecorded = [
      new AuthorNoteTable(notes.pending),
      ...(await this.#record.readPendingNotes()),
    ];
    const visible = (some: readonly RecordedChange[]): readonly RecordedChange[] =>
      firstChangePerRevision(some.filter(({ version }) => version >= (page.since ?? 0)));
    const keep = (some: readonly RecordedChange[]): RecordedChange[] =>
      keepChangesForPage(visible(some), page);
    let found: RecordedChange[] = [];
    const recorded = state?.recorded ?? 0;
    const parts = await this.#partsBetween(state?.since ?? 0, recorded);
    for (const part of parts) {
      const own = (await this.#record.changesIn(part, key)).filter((one) => one.key === key);
      found = keep([...found, ...own]);
    }
    const latest = await this.#readLatestChanges(key, { after: recorded, keep });
    const { older, steps, newer } = selectPage(visible([...found, ...latest.since]), page);
    const last = newer ? newer.before : latest.last;
    const read = (value: RawValue | undefined): StorageEntry | undefined =>
      value && this.#decodeEntry(key, value);
    const changes: ObjectChange[] = [];
    for (const [at, { version, before }] of steps.entries()) {
      const next = steps[at + 1];
      const after = next ? next.before : last;
      if (!before && !after) continue; // One transaction has created and deleted the key.
      const { ms, user } =
        findNote(unrecorded, version) ?? (await this.#record.findNote(parts, version)) ?? {};
      await pause?.();
      changes.push({ version, ms, user, after: read(after) });
    }
    const first = read(steps.length > 0 ? steps[0]?.before : last);
    const isFull = older !== undefined && steps.length < page.limit;
    return { first, changes, next: older && steps[0]?.version, isFull };
  }

  /** Reads the current state, and the changes since a revision that is still in the store. */
  async #readLatestChanges(key: string, range: Omit<RevisionRange, "to">): Promise<LatestChanges> {
    const { kvs, header } = await this.#dependencies.store.range({
      key: encodeUtf8(`${STORE_ROOT}${key}`),
    });
    const last = kvs[0] && valueOf(kvs[0]);
    const to = last?.version ?? header?.revision ?? 0;
    const since = await readChangesInRange({ key }, { ...range, to }, this.#dependencies);
    return { since, last };
  }

  async #isInStore(revision: number): Promise<boolean> {
    const { store } = this.#dependencies;
    const range = { key: encodeUtf8(STORE_ROOT), countOnly: true, revision };
    return succeedsUnlessCompacted(store.range(range));
  }

  async #valuesAt(prefix: string, revision: number): Promise<ReadonlyMap<string, RawValue>> {
    const direct = await this.#readFromStore(prefix, revision);
    if (direct) return direct;
    const { store } = this.#dependencies;
    for (let attempt = 1; attempt <= MAX_ATTEMPTS; attempt++) {
      const state = (await readState(store))?.state;
      if (!state || revision < state.since) throw await this.#expiredError(state);
      if (isExcludedFromHistory(folderOf(prefix))) throw noHistoryError(folderOf(prefix), state);
      const values = await this.#readFromStore(prefix, state.recorded);
      if (values) return this.#undoChanges(values, { prefix, revision, recorded: state.recorded });
    }
    throw expiredError(
      "history has a gap: the store was compacted, or restored in a compacted state, before its last changes were recorded",
    );
  }

  /** Undefined if the store has compacted the revision. */
  async #readFromStore(
    prefix: string,
    revision: number,
  ): Promise<Map<string, RawValue> | undefined> {
    const key = encodeUtf8(`${STORE_ROOT}${prefix}`);
    const range = { key, rangeEnd: prefixEnd(key), revision, limit: KEYS_AT_ONCE };
    try {
      const kvs = await rangeInPages(this.#dependencies.store, range);
      return new Map(kvs.map((kv) => [keyBelowRoot(kv), valueOf(kv)]));
    } catch (error) {
      if (isEtcdError(error, "compacted")) return undefined;
      throw error;
    }
  }

  async #undoChanges(
    values: Map<string, RawValue>,
    { prefix, revision, recorded }: { prefix: string; revision: number; recorded: number },
  ): Promise<ReadonlyMap<string, RawValue>> {
    /** Only the first change after the revision matters, because it contains the previous value. */
    const seen = new Set<string>();
    for (const part of await this.#partsBetween(revision, recorded)) {
      for (const { key, version, before } of await this.#record.changesIn(part, prefix)) {
        if (version <= revision || seen.has(key)) continue;
        seen.add(key);
        if (before) values.set(key, before);
        else values.delete(key);
      }
    }
    return values;
  }

  /** The parts that end after `revision` but not after `recorded`, in order. */
  async #partsBetween(revision: number, recorded: number): Promise<readonly HistoryPartId[]> {
    const names = await this.#record.names(revision);
    return names.filter(({ to }) => to <= recorded);
  }

  /** The last revision that was written at that time. */
  async #revisionAt(ms: number): Promise<number> {
    const { store, notes } = this.#dependencies;
    const state = (await readState(store))?.state;
    if (state && ms < state.sinceMs) throw await this.#expiredError(state);
    const names = await this.#record.names();
    const at = names.findIndex((name) => name.ms >= ms);
    const around = candidateNoteParts(names, names[at]);
    const before = (at < 0 ? names : names.slice(0, at)).at(-1);
    const known = [new AuthorNoteTable(notes.pending), ...(await this.#readNoteTables(around))];
    const floor = before?.to ?? state?.since ?? 0;
    const revision = Math.max(floor, ...known.map((notes) => notes.versionAt(ms)));
    if (revision === 0) throw await this.#expiredError(state, known);
    return revision;
  }

  /** Returns a revision's time. If the revision has no note, the closest earlier note is used. */
  async #timeOf(revision: number, state: RecordingState | undefined): Promise<number> {
    const { notes, clock } = this.#dependencies;
    const names = await this.#record.names();
    const own = names.find(({ to }) => to >= revision);
    const around = candidateNoteParts(names, own);
    const known = [new AuthorNoteTable(notes.pending), ...(await this.#readNoteTables(around))];
    const last = Math.max(...known.map((notes) => notes.timeOf(revision)));
    return last || (state?.sinceMs ?? clock.wallMs());
  }

  /**
   * Returns the author notes in these parts, plus the notes that are not in any part yet. Servers
   * store notes shortly after the write.
   */
  async #readNoteTables(parts: readonly HistoryPartId[]): Promise<readonly AuthorNoteTable[]> {
    const loose = await this.#record.readPendingNotes();
    const noted = await Promise.all(parts.map((name) => this.#record.notesIn(name)));
    return [...loose, ...noted];
  }

  /** Builds the Expired error, which says when the history begins. */
  async #expiredError(
    state: RecordingState | undefined,
    known: readonly AuthorNoteTable[] = [],
  ): Promise<ApiError> {
    const firstMs = state?.sinceMs ?? Math.min(...known.map((notes) => notes.firstMs));
    if (firstMs === Infinity)
      return expiredError("the store no longer has this state, and no history is kept");
    const revision = state ? ` (revision ${state.since})` : "";
    const time = formatTimeToSeconds(firstMs);
    const causes = [{ reason: HISTORY_START, message: time }];
    return new ApiError("Expired", `the history starts later, at ${time}${revision}`, { causes });
  }

  #decodeEntry(key: string, { bytes, version }: RawValue): StorageEntry {
    const path = encodeUtf8(`${STORE_ROOT}${key}`);
    const kv = { key: path, value: bytes, modRevision: version };
    return this.#dependencies.read({ createRevision: 0, version: 0, lease: 0n, ...kv });
  }
}

interface LatestChanges {
  readonly since: readonly RecordedChange[];
  readonly last: RawValue | undefined;
}

function noHistoryError(folder: string, { recordedMs }: RecordingState): ApiError {
  return expiredError(
    `no history is kept of ${folder}, which change every few seconds: they can be read from ${formatTimeToSeconds(recordedMs)} on`,
  );
}

function valueOf({ value, modRevision }: KeyValue): RawValue {
  return { bytes: value, version: modRevision };
}
