/**
 * Records the changes that a compaction will delete. etcd's own history covers all keys and needs
 * memory for each change, and most changes are lease renewals. The store is therefore compacted, as
 * kube-apiserver does it. Before each compaction, the object changes are compressed and written to
 * the store as ordinary keys. This works with any etcd.
 *
 * R1 The record has no gaps: each part begins where the previous one ended, and `state` is updated in
 *    the same transaction. If another client compacts changes that are not recorded yet, the record
 *    starts again.
 * R2 Several API servers may record. If two do so at the same time, one succeeds and the other notices
 *    that the work is done.
 * R3 Only parts that are older than the configured length of the history are deleted.
 */
import { type Clock, decodeUtf8, encodeUtf8, type Logger, prefixEnd } from "@sagong/base";
import {
  Compare,
  CompactedError,
  CompareResult,
  CompareTarget,
  DeleteRangeRequest,
  type Event,
  EventType,
  PutRequest,
  type RequestOp,
  type EtcdClient,
} from "@sagong/kv/client";
import { STORE_ROOT } from "../storage/key-path.ts";
import {
  AUTHOR_KEY,
  CHANGES_PREFIX,
  isExcludedFromHistory,
  NOTES_PREFIX,
  parsePartKey,
  partKey,
  firstPartKeyAfter,
  STATE_KEY,
  TURN_KEY,
} from "./history-keys.ts";
import {
  decodeNotes,
  encodePart,
  folderOf,
  type HistoryPart,
  type RecordedChange,
  type AuthorNote,
} from "./record-codec.ts";
import { succeedsUnlessCompacted } from "./compacted-revisions.ts";
import { encodeState, readState, type RecordingState, type StoredState } from "./record-state.ts";
import { decodeAuthor } from "./stored-authors.ts";
import type { WriteAuthors } from "./write-authors.ts";

export interface RecorderDependencies {
  readonly store: Pick<EtcdClient, "put" | "range" | "txn" | "watch">;
  readonly clock: Clock;
  readonly logger: Logger;
  readonly notes: WriteAuthors;
}

/**
 * Changes are written in batches of this size. This limits memory use and still lets parts compress
 * well.
 */
const PART_BYTES = 4 * 1024 * 1024;
/** Stays below etcd's default --max-request-bytes, with room for additional data. */
const PIECE_BYTES = 1024 * 1024;
/** Stays below etcd's default --max-txn-ops, with room for other operations. */
const MAX_NOTES_KEYS = 100;
/** Revision of an empty store. */
const FIRST_REVISION = 1;
const CALL_LIMIT_MS = 10_000;
/** Maximum wait for the next changes. A whole recording can take much longer on a busy server. */
const STALL_LIMIT_MS = 120_000;

export class Recorder {
  readonly #keptMs: number;
  readonly #dependencies: RecorderDependencies;

  /** `keptMs` is the length of the history. */
  constructor(keptMs: number, dependencies: RecorderDependencies) {
    this.#keptMs = keptMs;
    this.#dependencies = dependencies;
  }

  /**
   * Call this at startup. After a restore, the store lacks the changes that should be recorded
   * next. The history then restarts immediately, because it would otherwise claim to cover a period
   * that it knows nothing about.
   */
  async resume(): Promise<void> {
    const { store } = this.#dependencies;
    const revision = (await readState(store))?.state.recorded ?? FIRST_REVISION;
    const range = { key: encodeUtf8(STATE_KEY), countOnly: true, revision };
    if (!(await succeedsUnlessCompacted(store.range(range, { timeoutMs: CALL_LIMIT_MS }))))
      await this.recordIfDue();
  }

  /**
   * Records all changes so far. Does nothing if another server did so less than `restMs` ago. After
   * an abort, the next call continues behind the last written part.
   */
  async recordIfDue(restMs = 0, signal?: AbortSignal): Promise<void> {
    const { store, clock, notes } = this.#dependencies;
    await notes.flush();
    const ms = clock.wallMs();
    const last = restMs > 0 ? await readState(store) : undefined;
    if (last && Math.abs(ms - last.state.recordedMs) < restMs) return;
    const begun = await store.put({ key: encodeUtf8(TURN_KEY) }, { timeoutMs: CALL_LIMIT_MS });
    const now = begun.header?.revision ?? 0;
    const known = await readState(store);
    if (known && known.state.recorded >= now) return; // Another server has already recorded these changes.
    try {
      const after = known?.state.recorded ?? 0;
      await this.#record(known, { after, now, ms, signal });
    } catch (error) {
      if (!(error instanceof CompactedError)) throw error;
      await this.#startNewRecord(known, { after: error.compactRevision, now, ms, signal });
    }
    await this.#deletePartsBefore(ms - this.#keptMs);
  }

  /** Starts a new record with the oldest revision that the store still has. */
  async #startNewRecord(known: StoredState | undefined, span: RevisionSpan): Promise<void> {
    const { logger } = this.#dependencies;
    if (known) {
      const lost = { recorded: known.state.recorded, compacted: span.after };
      logger.warn("history starts again: another client has compacted the store", lost);
    }
    const { after, ms } = span;
    const sinceMs = await this.#firstRevisionTimeMs(span);
    const state = { since: after, sinceMs, recorded: after, recordedMs: ms };
    const gone = deleteOp(CHANGES_PREFIX, prefixEndText(CHANGES_PREFIX));
    const begun = await this.#commitWithState(known, state, [gone]);
    if (begun) await this.#record(begun, span);
  }

  async #record(known: StoredState | undefined, span: RevisionSpan): Promise<void> {
    const { store, clock } = this.#dependencies;
    const { after, now, ms, signal } = span;
    const ending = new AbortController();
    const key = encodeUtf8(`${STORE_ROOT}/`);
    const watch = store.watch({
      key,
      rangeEnd: prefixEnd(key),
      // A compaction at `after + 1` keeps the events of that revision, but not their previous values.
      startRevision: Math.max(FIRST_REVISION, after),
      prevKv: true,
      fragment: true,
      signal: ending.signal,
    });
    const from = known?.state ?? {
      since: after,
      sinceMs: await this.#firstRevisionTimeMs({ after, ms }),
    };
    let state: StoredState | undefined = known;
    let changes: RecordedChange[] = [];
    let notes: AuthorNote[] = [];
    let bytes = 0;
    const stop = (): void => ending.abort(signal?.reason);
    const giveUp = (): void =>
      ending.abort(new Error("the store did not report its changes in time"));
    let limit = clock.schedule(STALL_LIMIT_MS, giveUp);
    signal?.addEventListener("abort", stop);
    try {
      signal?.throwIfAborted();
      for await (const { revision, events } of watch) {
        limit.cancel();
        limit = clock.schedule(STALL_LIMIT_MS, giveUp);
        for (const event of events) {
          notes.push(...storedAuthors(event, span));
          const change = recordedChange(event, { after, now });
          if (!change) continue;
          changes.push(change);
          bytes += (change.before?.bytes.length ?? 0) + change.key.length;
        }
        const isLast = revision >= now;
        if (!isLast && bytes < PART_BYTES) continue;
        const to = Math.min(revision, now);
        state = await this.#write(
          state,
          { changes, notes },
          { ...from, recorded: to, recordedMs: ms },
        );
        if (isLast || !state) return; // Without a state, another server was faster.
        [changes, notes, bytes] = [[], [], 0];
      }
      throw ending.signal.reason;
    } finally {
      limit.cancel();
      signal?.removeEventListener("abort", stop);
      ending.abort(new Error("recorded"));
    }
  }

  /** Undefined if another server has written in the meantime. */
  async #write(
    known: StoredState | undefined,
    { changes, notes }: HistoryPart,
    state: RecordingState,
  ): Promise<StoredState | undefined> {
    const { store } = this.#dependencies;
    const noted = await this.#readAuthorNotes();
    const versions = new Set(noted.notes.map(({ version }) => version));
    const lost = notes.filter(({ version }) => !versions.has(version));
    const part = await encodePart({ changes, notes: [...noted.notes, ...lost] });
    const name = { to: state.recorded, ms: state.recordedMs };
    const pieces: PutRequest[] = [];
    for (let at = 0; at < part.length; at += PIECE_BYTES) {
      const value = part.subarray(at, at + PIECE_BYTES);
      const key = encodeUtf8(partKey({ ...name, piece: pieces.length }));
      pieces.push(PutRequest.create({ key, value }));
    }
    const [first, ...others] = pieces;
    // These pieces join the recorded history only when the first piece is written.
    for (const piece of others) await store.put(piece, { timeoutMs: CALL_LIMIT_MS });
    const ops = first ? [{ request: { kind: "requestPut", value: first } } as const] : [];
    return this.#commitWithState(known, state, [...ops, ...noted.keys.map((key) => deleteOp(key))]);
  }

  /** Notes of the API servers, with their keys. */
  async #readAuthorNotes(): Promise<{
    readonly notes: AuthorNote[];
    readonly keys: readonly string[];
  }> {
    const { store } = this.#dependencies;
    const key = encodeUtf8(NOTES_PREFIX);
    const range = { key, rangeEnd: prefixEnd(key), limit: MAX_NOTES_KEYS };
    const { kvs } = await store.range(range, { timeoutMs: CALL_LIMIT_MS });
    const notes: AuthorNote[] = [];
    for (const { value } of kvs) notes.push(...(await decodeNotes(value)));
    return { notes, keys: kvs.map((kv) => decodeUtf8(kv.key)) };
  }

  /** Time of the first revision in the record. */
  async #firstRevisionTimeMs({
    after,
    ms: nowMs,
  }: Pick<RevisionSpan, "after" | "ms">): Promise<number> {
    const { notes } = await this.#readAuthorNotes();
    const times = notes.filter(({ version }) => version > after).map(({ ms }) => ms);
    return times.reduce((first, ms) => Math.min(first, ms), nowMs);
  }

  /** Deletes the parts that ended before `ms`. */
  async #deletePartsBefore(ms: number): Promise<void> {
    const { store, logger } = this.#dependencies;
    const key = encodeUtf8(CHANGES_PREFIX);
    const range = { key, rangeEnd: prefixEnd(key), keysOnly: true };
    const { kvs } = await store.range(range, { timeoutMs: CALL_LIMIT_MS });
    const last = kvs
      .map((kv) => parsePartKey(decodeUtf8(kv.key)))
      .filter((part) => part.ms < ms)
      .toSorted((a, b) => a.to - b.to)
      .at(-1);
    const known = await readState(store);
    if (!last || !known || last.to >= known.state.recorded) return;
    const state = { ...known.state, since: last.to, sinceMs: last.ms };
    const old = deleteOp(CHANGES_PREFIX, firstPartKeyAfter(last.to));
    if (await this.#commitWithState(known, state, [old])) {
      logger.info("deleted history that is older than the retention time", { since: last.to });
    }
  }

  /** Applies the operations together with the new state, or not at all. */
  async #commitWithState(
    known: StoredState | undefined,
    state: RecordingState,
    ops: readonly RequestOp[],
  ): Promise<StoredState | undefined> {
    const key = encodeUtf8(STATE_KEY);
    const put = PutRequest.create({ key, value: encodeState(state) });
    const compare = Compare.create({
      key,
      target: CompareTarget.MOD,
      result: CompareResult.EQUAL,
      targetUnion: { kind: "modRevision", value: known?.version ?? 0 },
    });
    const { succeeded, header } = await this.#dependencies.store.txn(
      { compare: [compare], success: [...ops, { request: { kind: "requestPut", value: put } }] },
      { timeoutMs: CALL_LIMIT_MS },
    );
    return succeeded ? { state, version: header?.revision ?? 0 } : undefined;
  }
}

interface RevisionSpan {
  readonly after: number;
  readonly now: number;
  readonly ms: number;
  readonly signal?: AbortSignal | undefined;
}

function recordedChange(
  { kv, prevKv }: Event,
  { after, now }: Omit<RevisionSpan, "ms">,
): RecordedChange | undefined {
  if (!kv || kv.modRevision <= after || kv.modRevision > now) return undefined;
  const key = decodeUtf8(kv.key).slice(STORE_ROOT.length);
  if (isExcludedFromHistory(folderOf(key))) return undefined;
  const before = prevKv && { bytes: prevKv.value, version: prevKv.modRevision };
  return { key, version: kv.modRevision, before };
}

function storedAuthors({ kv, type }: Event, { after, now }: RevisionSpan): readonly AuthorNote[] {
  if (!kv || type === EventType.DELETE || kv.modRevision <= after || kv.modRevision > now)
    return [];
  const isAuthor = decodeUtf8(kv.key) === STORE_ROOT + AUTHOR_KEY;
  return isAuthor ? decodeAuthor({ bytes: kv.value, version: kv.modRevision }) : [];
}

function deleteOp(from: string, to?: string): RequestOp {
  const value = DeleteRangeRequest.create({
    key: encodeUtf8(from),
    ...(to === undefined ? {} : { rangeEnd: encodeUtf8(to) }),
  });
  return { request: { kind: "requestDeleteRange", value } };
}

function prefixEndText(prefix: string): string {
  return decodeUtf8(prefixEnd(encodeUtf8(prefix)));
}
