/**
 * The authors of the writes that `sagong history` lists. Such a write also overwrites one small key
 * in its transaction, so its author is as durable as the write, without another round trip or sync.
 * The store keeps that key's versions until the recorder has copied them.
 */
import { decodeUtf8, encodeUtf8 } from "@sagong/base";
import { STORE_ROOT } from "../storage/key-path.ts";
import type { WriteNote } from "../storage/storage.ts";
import { readChangesInRange } from "./follow-changes.ts";
import { AUTHOR_KEY } from "./history-keys.ts";
import { AuthorNoteTable } from "./note-table.ts";
import type { PastDependencies } from "./past.ts";
import type { AuthorNote, RawValue } from "./record-codec.ts";
import { readState } from "./record-state.ts";

type AuthorRow = readonly [ms: number, user: string, ...busyFolders: string[]];

export function encodeAuthor(...row: AuthorRow): WriteNote {
  return { key: AUTHOR_KEY, value: Buffer.from(JSON.stringify(row)) };
}

export function decodeAuthor({ bytes, version }: RawValue): readonly AuthorNote[] {
  const [ms, user, ...busyFolders] = JSON.parse(decodeUtf8(bytes)) as AuthorRow; // Written by `encodeAuthor`.
  if (busyFolders.length === 0) return [{ version, ms, user }];
  return busyFolders.map((busyFolder) => ({ version, ms, user, busyFolder }));
}

interface KnownAuthors {
  /** The revision of the last note. */
  readonly to: number;
  readonly notes: readonly AuthorNote[];
  readonly table: AuthorNoteTable;
}

const NONE: KnownAuthors = { to: 0, notes: [], table: new AuthorNoteTable([]) };
const CALL_LIMIT_MS = 10_000;

/** Reads the authors that are not recorded yet. Each read continues where the last one ended. */
export class StoredAuthors {
  readonly #dependencies: PastDependencies;
  #known = NONE;

  constructor(dependencies: PastDependencies) {
    this.#dependencies = dependencies;
  }

  async read(): Promise<AuthorNoteTable> {
    const { store } = this.#dependencies;
    const cached = this.#known;
    const key = encodeUtf8(STORE_ROOT + AUTHOR_KEY);
    const [kv] = (await store.range({ key }, { timeoutMs: CALL_LIMIT_MS })).kvs;
    if (!kv) return NONE.table;
    const to = kv.modRevision;
    if (to === cached.to) return cached.table;
    const known = to > cached.to ? cached : NONE; // A restored store repeats revisions.
    const recorded = (await readState(store))?.state.recorded ?? 0;
    const after = Math.max(known.to, recorded);
    const changes = await readChangesInRange(
      { key: AUTHOR_KEY },
      { after, to },
      this.#dependencies,
    );
    const values = changes.flatMap(({ before }) =>
      before && before.version > after ? before : [],
    );
    const notes = [
      ...known.notes.filter(({ version }) => version > recorded),
      ...[...values, { bytes: kv.value, version: to }].flatMap(decodeAuthor),
    ];
    this.#known = { to, notes, table: new AuthorNoteTable(notes) };
    return this.#known.table;
  }
}
