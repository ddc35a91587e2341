/** Estimates the cost of a write before it enters the log. */
import { EMPTY_BYTES } from "@sagong/base";
import type { RequestKind } from "../apply/request-types.ts";
import type { DeleteRangeRequest, PutRequest, RequestOp, TxnRequest } from "../gen/rpc.ts";
import { REQUEST_COST } from "./load-table.ts";

/** Writes above this cost have a flow of their own. */
export const SMALL_WRITE_COST: number = 32 * 1024;
/** A comparison or deletion of a range visits an unknown number of keys on every member. */
const RANGE_COST = 8 * REQUEST_COST;
/** The cost of a transaction's operation on one key. */
const KEY_COST = REQUEST_COST / 8;

/** The cost without the request's bytes. The casts are safe, because `kind` names the type of `request`. */
export function costOfWrite(kind: RequestKind, request: unknown): number {
  if (kind === "txn") return REQUEST_COST + costOfTxn(request as TxnRequest);
  return REQUEST_COST + (kind === "deleteRange" ? costOfKeys(request as DeleteRangeRequest) : 0);
}

/** The key under which the load is counted. The casts are safe, as above. */
export function keyOfWrite(kind: RequestKind, request: unknown): Uint8Array | undefined {
  if (kind === "txn") return firstKeyOf(request as TxnRequest);
  const hasKey = kind === "put" || kind === "deleteRange";
  return hasKey ? (request as PutRequest | DeleteRangeRequest).key : undefined;
}

export function firstKeyOf({ compare, success, failure }: TxnRequest): Uint8Array {
  const op = (success[0] ?? failure[0])?.request;
  if (op === undefined) return compare[0]?.key ?? EMPTY_BYTES;
  return op.kind === "requestTxn" ? firstKeyOf(op.value) : op.value.key;
}

function costOfTxn({ compare, success, failure }: TxnRequest): number {
  let cost = Math.max(costOfOps(success), costOfOps(failure));
  for (const one of compare) cost += costOfKeys(one);
  return cost;
}

function costOfKeys({ rangeEnd }: { readonly rangeEnd: Uint8Array }): number {
  return rangeEnd.length > 0 ? RANGE_COST : KEY_COST;
}

function costOfOps(ops: readonly RequestOp[]): number {
  let cost = 0;
  for (const { request: op } of ops) {
    if (op?.kind === "requestTxn") cost += costOfTxn(op.value);
    else cost += op?.kind === "requestDeleteRange" ? costOfKeys(op.value) : KEY_COST;
  }
  return cost;
}
