/**
 * The checks that etcd makes before a request enters the log. The edge calls these functions, so
 * that no invalid request is ever proposed. All of them throw `StoreError`.
 */
import { StoreError } from "../errors/store-error.ts";
import {
  type DeleteRangeRequest,
  type PutRequest,
  type RangeRequest,
  type RequestOp,
  SortOrder,
  SortTarget,
  type TxnRequest,
} from "../gen/rpc.ts";
import { toBinaryString } from "../mvcc/binary-string.ts";
import { contains, type KeyRange, keyRange } from "../mvcc/key-range.ts";

const SORT_ORDERS = new Set<number>(Object.values(SortOrder));
const SORT_TARGETS = new Set<number>(Object.values(SortTarget));

export function validateRange(request: RangeRequest): void {
  if (request.key.length === 0) throw new StoreError("emptyKey");
  if (!SORT_ORDERS.has(request.sortOrder) || !SORT_TARGETS.has(request.sortTarget)) {
    throw new StoreError("invalidSortOption");
  }
}

export function validatePut(request: PutRequest): void {
  if (request.key.length === 0) throw new StoreError("emptyKey");
  if (request.ignoreValue && request.value.length > 0) throw new StoreError("valueProvided");
  if (request.ignoreLease && request.lease !== 0n) throw new StoreError("leaseProvided");
}

export function validateDeleteRange(request: DeleteRangeRequest): void {
  if (request.key.length === 0) throw new StoreError("emptyKey");
}

/** Also validates nested transactions, each with the remaining budget of operations. */
export function validateTxn(request: TxnRequest, maxOps: number): void {
  checkOps(request, maxOps);
  checkOverlap(request.success);
  checkOverlap(request.failure);
}

function checkOps(request: TxnRequest, maxOps: number): void {
  const { compare, success, failure } = request;
  const ops = Math.max(compare.length, success.length, failure.length);
  if (ops > maxOps) throw new StoreError("tooManyOps");
  for (const { key } of compare) if (key.length === 0) throw new StoreError("emptyKey");
  for (const op of [...success, ...failure]) checkOp(op, maxOps - ops);
}

function checkOp({ request }: RequestOp, budget: number): void {
  switch (request?.kind) {
    case "requestRange":
      return validateRange(request.value);
    case "requestPut":
      return validatePut(request.value);
    case "requestDeleteRange":
      return validateDeleteRange(request.value);
    case "requestTxn":
      return checkOps(request.value, budget);
    case undefined:
      // etcd returns this surprising error for an empty operation.
      throw new StoreError("keyNotFound");
  }
}

interface Writes {
  readonly puts: Set<string>;
  readonly deletes: KeyRange[];
}

/**
 * Checks that no path through the transaction puts a key twice, or puts and deletes it. Only one
 * branch of a nested transaction runs, so each branch is checked against the surrounding
 * operations, not against the other branch.
 *
 * We copy etcd's check, including its two gaps, because programs rely on those gaps. First, a
 * deletion up to the end of all keys (range_end "\0") conflicts with nothing, so one transaction
 * can delete everything and write new keys. Second, the deletions of a nested transaction conflict
 * only with later puts.
 */
function checkOverlap(ops: readonly RequestOp[]): Writes {
  const all: Writes = { puts: new Set(), deletes: [] };
  for (const { request } of ops) {
    if (request?.kind !== "requestDeleteRange") continue;
    const rangeEnd = toBinaryString(request.value.rangeEnd);
    if (rangeEnd !== TO_THE_END) {
      all.deletes.push(keyRange(toBinaryString(request.value.key), rangeEnd));
    }
  }
  for (const { request } of ops) {
    if (request?.kind !== "requestTxn") continue;
    const branches = [checkOverlap(request.value.success), checkOverlap(request.value.failure)];
    for (const { puts } of branches) for (const key of puts) checkPut(key, all);
    for (const { puts, deletes } of branches) {
      for (const key of puts) all.puts.add(key);
      all.deletes.push(...deletes);
    }
  }
  for (const { request } of ops) {
    if (request?.kind !== "requestPut") continue;
    const key = toBinaryString(request.value.key);
    checkPut(key, all);
    all.puts.add(key);
  }
  return all;
}

const TO_THE_END = "\0";

function checkPut(key: string, { puts, deletes }: Writes): void {
  const clash = puts.has(key) || deletes.some((range) => contains(range, key));
  if (clash) throw new StoreError("duplicateKey");
}
