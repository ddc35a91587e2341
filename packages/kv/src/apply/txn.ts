/**
 * Transactions (etcd API guarantees, "Txn"). All comparisons, including those of nested
 * transactions, are evaluated on the state before the transaction. Then the chosen operations run
 * in order within one revision.
 */
import { compareBytes } from "@sagong/base";
import {
  type Compare,
  CompareResult,
  CompareTarget,
  type RequestOp,
  ResponseHeader,
  type ResponseOp,
  type TxnRequest,
  TxnResponse,
} from "../gen/rpc.ts";
import { toBinaryString } from "../mvcc/binary-string.ts";
import { keyRange } from "../mvcc/key-range.ts";
import type { IndexEntry } from "../mvcc/keys/index-entry.ts";
import type { MvccStore } from "../mvcc/mvcc-store.ts";
import { endOf } from "../mvcc/revision.ts";
import { scanKeys } from "../mvcc/scan-keys.ts";
import { isSteps, type Steps, type Wait } from "../mvcc/steps.ts";

/**
 * The branch chosen for a transaction. Also holds the paths of the transactions nested in that
 * branch, by position.
 */
export interface TxnPath {
  readonly succeeded: boolean;
  readonly nested: ReadonlyMap<number, TxnPath>;
}

const NONE_NESTED: ReadonlyMap<number, TxnPath> = new Map();

export function* chooseTxnPath(store: MvccStore, request: TxnRequest): Steps<TxnPath, Wait> {
  const { revision } = store;
  let succeeded = true;
  const lookUp = (at: number): void => lookUpCompare(store, request.compare[at] as Compare); // In range.
  for (const [at, compare] of request.compare.entries()) {
    yield store.reads.readAheadFrom(at, request.compare.length, lookUp) ?? 0;
    succeeded =
      compare.rangeEnd.length === 0
        ? compareKey(store, compare, revision)
        : yield* compareRange(store, compare, revision);
    if (!succeeded) break;
  }
  const ops = succeeded ? request.success : request.failure;
  if (!ops.some(({ request: op }) => op?.kind === "requestTxn"))
    return { succeeded, nested: NONE_NESTED };
  const nested = new Map<number, TxnPath>();
  for (const [i, { request: op }] of ops.entries())
    if (op?.kind === "requestTxn") nested.set(i, yield* chooseTxnPath(store, op.value));
  return { succeeded, nested };
}

/** The operations that will run, in order. A nested transaction is replaced by its operations. */
export function flattenChosenOps(request: TxnRequest, path: TxnPath): readonly RequestOp[] {
  const ops = chosenOps(request, path);
  if (path.nested.size === 0) return ops;
  return ops.flatMap((op, i) => {
    const inner = path.nested.get(i);
    return op.request?.kind === "requestTxn" && inner
      ? flattenChosenOps(op.request.value, inner)
      : op;
  });
}

/** The operations of the chosen branch. */
function chosenOps(request: TxnRequest, path: TxnPath): readonly RequestOp[] {
  return path.succeeded ? request.success : request.failure;
}

interface OpRunner {
  /** Fetches what the operation at a position needs. Returns undefined if there is nothing to wait for. */
  readonly readAhead: (ops: readonly RequestOp[], at: number) => Wait | undefined;
  /** Executes an operation that is not a nested transaction. */
  readonly run: (op: NonNullable<RequestOp["request"]>) => ResponseOp | Steps<ResponseOp, Wait>;
}

/** Runs the chosen branch. */
export function* runTxn(
  request: TxnRequest,
  path: TxnPath,
  runner: OpRunner,
): Steps<TxnResponse, Wait> {
  const responses: ResponseOp[] = [];
  const ops = chosenOps(request, path);
  for (const { request: op } of ops) {
    const inner = path.nested.get(responses.length);
    if (op?.kind === "requestTxn" && inner) {
      const value = yield* runTxn(op.value, inner, runner);
      responses.push({ response: { kind: "responseTxn", value } });
    } else {
      yield runner.readAhead(ops, responses.length) ?? 0;
      const work = op ? runner.run(op) : { response: undefined };
      responses.push(isSteps(work) ? yield* work : work);
    }
  }
  // etcd leaves the header of a nested transaction empty. The member fills in the header of the
  // outermost one.
  return TxnResponse.create({
    succeeded: path.succeeded,
    responses,
    header: ResponseHeader.create(),
  });
}

/**
 * Whether the transaction contains only ranges and no nested transaction. Such a transaction does
 * not need the log.
 */
export function isReadOnlyTxn({ success, failure }: TxnRequest): boolean {
  return success.every(isRange) && failure.every(isRange);
}

function isRange({ request }: RequestOp): boolean {
  return request?.kind === "requestRange";
}

/** Whether this member may answer a read-only transaction alone. */
export function isSerializableTxn({ success, failure }: TxnRequest): boolean {
  return [...success, ...failure].every(
    ({ request }) => request?.kind === "requestRange" && request.value.serializable,
  );
}

/** The dry run of a single key's comparison. A scan reads ahead by itself. */
function lookUpCompare({ index, log }: MvccStore, { key, rangeEnd, target }: Compare): void {
  const entry = rangeEnd.length === 0 ? index.findExisting(toBinaryString(key)) : undefined;
  if (entry && target === CompareTarget.VALUE) log.want(entry);
}

export function compareKey(store: MvccStore, compare: Compare, revision: number): boolean {
  const entry = store.index.findExisting(toBinaryString(compare.key), endOf(revision));
  return evaluateCompareOn(store, compare, entry);
}

/**
 * Whether all keys of the range satisfy the comparison. If the range contains no key, the
 * comparison is evaluated for a missing key.
 */
function* compareRange(store: MvccStore, compare: Compare, revision: number): Steps<boolean, Wait> {
  let all = true;
  let any = false;
  const keys = keyRange(toBinaryString(compare.key), toBinaryString(compare.rangeEnd));
  const readsValues = compare.target === CompareTarget.VALUE;
  yield* scanKeys(store, { ...keys, revision, readsValues }, (entry) => {
    any = true;
    all = evaluateCompareOn(store, compare, entry);
    return !all;
  });
  return any ? all : evaluateCompareOn(store, compare, undefined);
}

function evaluateCompareOn(
  store: MvccStore,
  compare: Compare,
  entry: IndexEntry | undefined,
): boolean {
  const difference = differenceOf(store, compare, entry);
  // A value comparison with a missing key is never true, not even NOT_EQUAL.
  if (difference === undefined) return false;
  switch (compare.result) {
    case CompareResult.EQUAL:
      return difference === 0;
    case CompareResult.NOT_EQUAL:
      return difference !== 0;
    case CompareResult.GREATER:
      return difference > 0;
    case CompareResult.LESS:
      return difference < 0;
    default:
      return true; // etcd treats an unknown result type as satisfied.
  }
}

/**
 * Only a comparison of the value reads the pair. `entry` is undefined if the key does not exist.
 */
function differenceOf(
  store: MvccStore,
  compare: Compare,
  entry: IndexEntry | undefined,
): number | undefined {
  const { targetUnion } = compare;
  const wanted = (kind: string): number =>
    targetUnion?.kind === kind && typeof targetUnion.value === "number" ? targetUnion.value : 0;
  switch (
    compare.target as CompareTargetValue // Unknown targets are handled by the default branch.
  ) {
    case CompareTarget.VERSION:
      return (entry?.version ?? 0) - wanted("version");
    case CompareTarget.CREATE:
      return (entry?.created ?? 0) - wanted("createRevision");
    case CompareTarget.MOD:
      return (entry?.main ?? 0) - wanted("modRevision");
    case CompareTarget.LEASE: {
      const lease = targetUnion?.kind === "lease" ? targetUnion.value : 0n;
      return Number((entry?.lease ?? 0n) - lease);
    }
    case CompareTarget.VALUE: {
      const kv = entry && store.pairOf(entry);
      if (!kv) return undefined;
      const value = targetUnion?.kind === "value" ? targetUnion.value : new Uint8Array(0);
      return compareBytes(kv.value, value);
    }
    default:
      return 0;
  }
}

type CompareTargetValue = (typeof CompareTarget)[keyof typeof CompareTarget];
