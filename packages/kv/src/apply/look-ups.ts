/**
 * Dry runs of requests (mvcc/disk-reads.ts). Each function asks for the pages and blocks that its
 * request would need in the current state. A large deletion or comparison gets only its first slice,
 * and waits for the later ones while it is applied.
 */
import {
  type Compare,
  CompareTarget,
  type DeleteRangeRequest,
  type PutRequest,
  type RangeRequest,
  type RequestOp,
  type TxnRequest,
} from "../gen/rpc.ts";
import type { InternalRequest } from "../gen/store.ts";
import { toBinaryString } from "../mvcc/binary-string.ts";
import { type KeyRange, keyRange } from "../mvcc/key-range.ts";
import { rangeOfLease } from "../mvcc/keys/lease-index.ts";
import type { MvccStore } from "../mvcc/mvcc-store.ts";
import { AFTER_ALL, endOf } from "../mvcc/revision.ts";
import { PairWriter } from "./pair-writer.ts";
import { isLargeDeletion, isLargeTxn } from "./postponed-reads.ts";
import { RangeCursor, TAG_KVS } from "./range-cursor.ts";
import { compareKey } from "./txn.ts";

type Keys = Pick<RangeRequest, "key" | "rangeEnd">;

export function lookUpRequest(store: MvccStore, { request }: InternalRequest): void {
  store.reads.attempt(() => {
    if (request?.kind === "put") lookUpPut(store, request.value);
    else if (request?.kind === "txn") lookUpTxn(store, request.value);
    else if (request?.kind === "deleteRange") lookUpDeletion(store, request.value);
    else if (request?.kind === "leaseRevoke") lookUpLease(store, request.value.id);
  });
}

/** Covers the opening of a cursor, and its first step. */
export function lookUpRange(store: MvccStore, request: RangeRequest, hidden?: KeyRange): void {
  const upTo = endOf(request.revision > 0 ? request.revision : store.revision);
  const output = { writer: new PairWriter(), tag: TAG_KVS };
  new RangeCursor({ store }, { request, upTo, hidden }, output).lookUp();
}

export function lookUpTxn(
  store: MvccStore,
  txn: TxnRequest,
  postpones: boolean = isLargeTxn(txn),
): void {
  const { reads, revision } = store;
  for (const compare of txn.compare) {
    reads.attempt(() => lookUpKeys(store, compare, compare.target === CompareTarget.VALUE));
  }
  const isLikelyTrue = (compare: Compare): boolean =>
    compare.rangeEnd.length > 0 || compareKey(store, compare, revision);
  for (const { request: op } of txn.compare.every(isLikelyTrue) ? txn.success : txn.failure) {
    reads.attempt(() => lookUpOp(store, op, postpones));
  }
}

export function lookUpOp(store: MvccStore, op: RequestOp["request"], postpones: boolean): void {
  if (op?.kind === "requestPut") lookUpPut(store, op.value);
  else if (op?.kind === "requestTxn") lookUpTxn(store, op.value, postpones);
  else if (op?.kind === "requestDeleteRange") lookUpDeletion(store, op.value, postpones);
  else if (op && postpones) store.index.countLive(rangeOf(op.value));
  // range.ts also reads the values that it leaves out.
  else if (op) lookUpRange(store, { ...op.value, keysOnly: false });
}

function lookUpPut(store: MvccStore, { key, prevKv, ignoreValue }: PutRequest): void {
  const entry = store.index.findExisting(toBinaryString(key));
  if (entry && (prevKv || ignoreValue)) store.log.want(entry);
}

function lookUpDeletion(
  store: MvccStore,
  request: DeleteRangeRequest,
  postpones: boolean = isLargeDeletion(request),
): void {
  lookUpKeys(store, request, request.prevKv && !postpones);
}

function lookUpKeys({ index, log, limits }: MvccStore, keys: Keys, needsValues: boolean): void {
  if (!needsValues) return index.lookUpStart(rangeOf(keys), AFTER_ALL);
  let count = 0;
  index.forEach(rangeOf(keys), AFTER_ALL, (_key, entry) => {
    if (entry && entry.version > 0) log.want(entry);
    return ++count > limits.sliceKeys;
  });
}

function lookUpLease({ leases }: MvccStore, id: bigint): void {
  leases.index.lookUpStart(rangeOfLease(id), AFTER_ALL);
}

function rangeOf({ key, rangeEnd }: Keys): KeyRange {
  return keyRange(toBinaryString(key), toBinaryString(rangeEnd));
}
