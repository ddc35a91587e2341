/**
 * Compactions by clients without access to guarded keys. A real compaction would also remove old
 * revisions of guarded keys, so the request only sets a mark. Below that mark, ranges and watches
 * by such clients fail as if the store had been compacted. The space is freed by the next real
 * compaction.
 *
 * The mark is a guarded key, written by an ordinary transaction. Members of earlier releases apply
 * it like any other.
 */
import { decodeUtf8, encodeUtf8 } from "@sagong/base";
import type { Caller } from "../authentication/authenticator.ts";
import { StoreError } from "../errors/store-error.ts";
import { Compare, CompareResult, CompareTarget, PutRequest, TxnRequest } from "../gen/rpc.ts";
import { toBinaryString } from "../mvcc/binary-string.ts";
import type { MvccStore } from "../mvcc/mvcc-store.ts";
import type { ClientProposer } from "./client-proposer.ts";

/** Marks are padded to this length, so that byte order matches revision order. */
const MARK_DIGITS = 16;

export class PlainCompaction {
  readonly #key: Uint8Array;
  readonly #store: Pick<MvccStore, "get" | "revision" | "compactRevision">;

  constructor(
    guardedPrefix: string,
    store: Pick<MvccStore, "get" | "revision" | "compactRevision">,
  ) {
    this.#key = encodeUtf8(`${guardedPrefix}store.sagong.dev/compacted`);
    this.#store = store;
  }

  /** The oldest revision that clients without access to guarded keys can read. */
  get revision(): number {
    const mark = this.#store.get(toBinaryString(this.#key));
    return Math.max(this.#store.compactRevision, (mark && Number(decodeUtf8(mark.value))) || 0);
  }

  /**
   * Throws `StoreError` if the requested revision is below the mark. 0 means the current revision.
   */
  checkRead(revision: number): void {
    if (revision > 0 && revision < this.revision) throw new StoreError("compacted");
  }

  /** Throws `StoreError` like a real compaction. The member must have applied all earlier writes. */
  checkCompaction(revision: number): void {
    if (revision <= this.revision) throw new StoreError("compacted");
    if (revision > this.#store.revision) throw new StoreError("futureRevision");
  }

  /** Rejects with `StoreError` "compacted" if another client has set the same or a later mark. */
  async setMark(revision: number, log: ClientProposer, caller: Caller | undefined): Promise<void> {
    const key = this.#key;
    const isLater = Compare.create({
      key,
      result: CompareResult.GREATER,
      target: CompareTarget.VALUE,
      targetUnion: { kind: "value", value: encodeMark(revision - 1) },
    });
    const put = PutRequest.create({ key, value: encodeMark(revision) });
    const txn = TxnRequest.create({
      compare: [isLater],
      failure: [{ request: { kind: "requestPut", value: put } }],
    });
    try {
      if ((await log.propose("txn", txn, caller)).succeeded) throw new StoreError("compacted");
    } catch (error) {
      // Programs compact when the store is full, so "no space" is ignored. Old revisions then stay
      // readable.
      if (!(error instanceof StoreError && error.code === "noSpace")) throw error;
    }
  }
}

function encodeMark(revision: number): Uint8Array {
  return encodeUtf8(String(revision).padStart(MARK_DIGITS, "0"));
}
