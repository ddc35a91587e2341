/**
 * Reads the recorded history from the store. Entries never change, so recently read entries are
 * cached.
 */
import { decodeUtf8, encodeUtf8, prefixEnd } from "@sagong/base";
import type { KeyValue, EtcdClient } from "@sagong/kv/client";
import {
  CHANGES_PREFIX,
  NOTES_PREFIX,
  MAX_PIECES,
  parsePartKey,
  partKey,
  type HistoryPartId,
  firstPartKeyAfter,
} from "./history-keys.ts";
import { AuthorNoteTable } from "./note-table.ts";
import { candidateNoteParts } from "./parts-near.ts";
import {
  changesWithPrefix,
  decodeFolder,
  decodeNotes,
  decodePart,
  folderOf,
  type FolderChanges,
  type RecordedChange,
  type AuthorNote,
} from "./record-codec.ts";
import { SharedReadCache } from "./shared-reads.ts";
import type { StoredAuthors } from "./stored-authors.ts";

const CALL_LIMIT_MS = 10_000;
/**
 * The number of pieces per read. A piece is at most 1 MiB, and objects are rarely larger than 100
 * KiB.
 */
const PIECES_AT_ONCE = 8;
const KEYS_AT_ONCE = 500;
/** Size limits of the caches. One day of a normal cluster has a few MiB of parts. */
const PARTS_BYTES = 16 * 1024 * 1024;
const FOLDERS_BYTES = 24 * 1024 * 1024;
const NOTES_BYTES = 8 * 1024 * 1024;

export class HistoryPartReader {
  readonly #store: Pick<EtcdClient, "range">;
  readonly #authors: StoredAuthors;
  readonly #parts = new SharedReadCache<Uint8Array>(PARTS_BYTES, ({ byteLength }) => byteLength);
  readonly #folders = new SharedReadCache<FolderChanges>(
    FOLDERS_BYTES,
    (folder) => folder.byteLength,
  );
  readonly #notes = new SharedReadCache<AuthorNoteTable>(
    NOTES_BYTES,
    ({ byteLength }) => byteLength,
  );

  constructor(store: Pick<EtcdClient, "range">, authors: StoredAuthors) {
    this.#store = store;
    this.#authors = authors;
  }

  /** Names of all parts that end after `revision`, in order. */
  async names(revision = 0): Promise<readonly HistoryPartId[]> {
    const from = firstPartKeyAfter(revision);
    const kvs = await this.#range(from, { keysOnly: true, limit: KEYS_AT_ONCE });
    return kvs.map(({ key }) => parsePartKey(decodeUtf8(key))).filter(({ piece }) => piece === 0);
  }

  /** Returns a part's changes to keys that begin with `prefix`, sorted by key and version. */
  async changesIn(name: HistoryPartId, prefix: string): Promise<readonly RecordedChange[]> {
    const folder = folderOf(prefix);
    const found = await this.#folders.get(`${partKey(name)}/${folder}`, async () =>
      decodeFolder(decodePart(await this.#part(name)), folder),
    );
    return changesWithPrefix(found, prefix);
  }

  /** The folders of which a part has changes. */
  async foldersIn(name: HistoryPartId): Promise<readonly string[]> {
    return Object.keys(decodePart(await this.#part(name)).folders);
  }

  /** The note of a revision, if one of the parts has it. */
  async findNote(
    parts: readonly HistoryPartId[],
    version: number,
  ): Promise<AuthorNote | undefined> {
    const own = parts.find(({ to }) => to >= version);
    for (const name of candidateNoteParts(parts, own)) {
      const note = (await this.notesIn(name)).find(version);
      if (note) return note;
    }
    return undefined;
  }

  notesIn(name: HistoryPartId): Promise<AuthorNoteTable> {
    return this.#notes.get(partKey(name), async () => {
      const { notes } = decodePart(await this.#part(name));
      return new AuthorNoteTable(await decodeNotes(notes));
    });
  }

  /** The API servers' author notes that are not in any part yet. */
  async readPendingNotes(): Promise<readonly AuthorNoteTable[]> {
    const rangeEnd = prefixEnd(encodeUtf8(NOTES_PREFIX));
    const kvs = await this.#range(NOTES_PREFIX, { rangeEnd, keysOnly: true, limit: KEYS_AT_ONCE });
    const batches = kvs.map(({ key, modRevision }) =>
      this.#notes.get(`${decodeUtf8(key)}/${modRevision}`, () => this.#readNotes(key)),
    );
    return Promise.all([...batches, this.#authors.read()]);
  }

  /**
   * Reads the notes at a key. The table is empty if the notes were moved to a part in the meantime.
   */
  async #readNotes(key: Uint8Array): Promise<AuthorNoteTable> {
    const { kvs } = await this.#store.range({ key }, { timeoutMs: CALL_LIMIT_MS });
    return new AuthorNoteTable(kvs[0] ? await decodeNotes(kvs[0].value) : []);
  }

  #part(name: HistoryPartId): Promise<Uint8Array> {
    // Another server may have left pieces of an incomplete part.
    const first = partKey({ ...name, piece: 0 });
    return this.#parts.get(first, async () => {
      const rangeEnd = encodeUtf8(partKey({ ...name, piece: MAX_PIECES }));
      const kvs = await this.#range(first, { rangeEnd, limit: PIECES_AT_ONCE });
      return Buffer.concat(kvs.map(({ value }) => value));
    });
  }

  #range(
    from: string,
    {
      rangeEnd = prefixEnd(encodeUtf8(CHANGES_PREFIX)),
      ...how
    }: { readonly rangeEnd?: Uint8Array; readonly keysOnly?: boolean; readonly limit: number },
  ): Promise<readonly KeyValue[]> {
    return rangeInPages(this.#store, { key: encodeUtf8(from), rangeEnd, ...how });
  }
}

export interface PagedRange {
  readonly key: Uint8Array;
  readonly rangeEnd: Uint8Array;
  /** Keys per response. */
  readonly limit: number;
  readonly keysOnly?: boolean;
  /** Default: the latest. */
  readonly revision?: number;
}

/** Reads a range page by page, so that each response has a limited size. */
export async function rangeInPages(
  store: Pick<EtcdClient, "range">,
  { key: first, revision = 0, ...range }: PagedRange,
): Promise<readonly KeyValue[]> {
  const found: KeyValue[] = [];
  let [key, at] = [first, revision];
  for (;;) {
    const page = await store.range({ ...range, key, revision: at }, { timeoutMs: CALL_LIMIT_MS });
    at ||= page.header?.revision ?? 0;
    found.push(...page.kvs);
    const last = page.kvs.at(-1);
    if (!page.more || !last) return found;
    key = Uint8Array.of(...last.key, 0);
  }
}
