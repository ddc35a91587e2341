/**
 * Applying a request delays all later requests on every member. So a request that can read many pairs
 * does not read them while it is applied. Its response only records each read and the revision to
 * read at. The member that answers the client reads the pairs afterwards, in steps
 * (answer-cursor.ts).
 */
import {
  type DeleteRangeRequest,
  type DeleteRangeResponse,
  RangeRequest,
  RangeResponse,
  type RequestOp,
  type TxnRequest,
} from "../gen/rpc.ts";
import type { MvccStore } from "../mvcc/mvcc-store.ts";
import { endOf } from "../mvcc/revision.ts";
import type { RangeRead } from "./range-cursor.ts";

/**
 * A response that may be incomplete. If the field `postponed` is set, its pairs still have to be
 * read.
 */
export type PostponedResponse<Response extends RangeResponse | DeleteRangeResponse> = Response & {
  readonly postponed?: RangeRead;
};

/** Maximum number of single keys that a transaction reads while it is applied. */
const IMMEDIATE_KEYS_MAX = 16;

export function isLargeDeletion({ prevKv, rangeEnd }: DeleteRangeRequest): boolean {
  return prevKv && rangeEnd.length > 0;
}

export function isLargeTxn(request: TxnRequest): boolean {
  return keysReadMax(request) > IMMEDIATE_KEYS_MAX;
}

/** `latest` applies if the request names no revision. Throws `StoreError` if the revision cannot be read. */
export function postponeRange(
  store: MvccStore,
  request: RangeRequest,
  latest: Omit<RangeRead, "request"> = { upTo: lastChange(store) },
): PostponedResponse<RangeResponse> {
  store.operations.ranges++;
  const upTo = request.revision > 0 ? endOf(store.readRevision(request.revision)) : latest.upTo;
  return { ...RangeResponse.create(), postponed: { request, upTo, hidden: latest.hidden } };
}

/** Returns a postponed read of the pairs that a deletion is about to remove. */
export function postponeDeletedRead(
  store: MvccStore,
  { key, rangeEnd }: DeleteRangeRequest,
): RangeRead {
  return { request: RangeRequest.create({ key, rangeEnd }), upTo: lastChange(store) };
}

function lastChange({ revision, writeRevision, changeCount }: MvccStore): RangeRead["upTo"] {
  return changeCount === 0 ? endOf(revision) : { main: writeRevision, sub: changeCount - 1 };
}

function keysReadMax({ success, failure }: TxnRequest): number {
  return Math.max(keysReadBy(success), keysReadBy(failure));
}

function keysReadBy(ops: readonly RequestOp[]): number {
  let keys = 0;
  for (const { request: op } of ops) {
    if (op?.kind === "requestTxn") keys += keysReadMax(op.value);
    else if (
      op?.kind === "requestRange" ||
      (op?.kind === "requestDeleteRange" && op.value.prevKv)
    ) {
      keys += op.value.rangeEnd.length > 0 ? Infinity : 1;
    }
  }
  return keys;
}
