/**
 * Puts, deletions and transactions as the log applies them. Each method makes every check that can
 * refuse the request before it changes anything, so a refused request has no effect. If a request
 * can read many pairs, its response is filled in later (postponed-reads.ts). Ranges are deleted and
 * compared in steps.
 */
import { unreachable } from "@sagong/base";
import { StoreError } from "../errors/store-error.ts";
import type { KeyValue } from "../gen/kv.ts";
import {
  type DeleteRangeRequest,
  DeleteRangeResponse,
  type PutRequest,
  PutResponse,
  type RangeRequest,
  type RangeResponse,
  type RequestOp,
  ResponseHeader,
  type ResponseOp,
  type TxnRequest,
  type TxnResponse,
} from "../gen/rpc.ts";
import type { Lessor } from "../lease/lessor.ts";
import { toBinaryString } from "../mvcc/binary-string.ts";
import { keyRange } from "../mvcc/key-range.ts";
import type { MvccStore } from "../mvcc/mvcc-store.ts";
import { endOf } from "../mvcc/revision.ts";
import { scanKeys } from "../mvcc/scan-keys.ts";
import type { Steps, Wait } from "../mvcc/steps.ts";
import { lookUpOp } from "./look-ups.ts";
import {
  isLargeDeletion,
  isLargeTxn,
  type PostponedResponse,
  postponeRange,
  postponeDeletedRead,
} from "./postponed-reads.ts";
import { range, type RangeOptions } from "./range.ts";
import { chooseTxnPath, isReadOnlyTxn, flattenChosenOps, runTxn, type TxnPath } from "./txn.ts";

export class KeyOperations {
  readonly #store: MvccStore;
  readonly #lessor: Lessor;

  constructor(store: MvccStore, lessor: Lessor) {
    this.#store = store;
    this.#lessor = lessor;
  }

  put(request: PutRequest): PutResponse {
    this.#checkPutLease(request);
    this.#checkPutKey(request);
    return this.#put(request);
  }

  *deleteRange(
    request: DeleteRangeRequest,
    postpones: boolean = isLargeDeletion(request),
  ): Steps<PostponedResponse<DeleteRangeResponse>, Wait> {
    const store = this.#store;
    store.operations.deletes++;
    const { start, end } = keyRange(toBinaryString(request.key), toBinaryString(request.rangeEnd));
    const postponed = request.prevKv && postpones ? postponeDeletedRead(store, request) : undefined;
    const prevKvs: KeyValue[] = [];
    const { changeCount } = store;
    yield* scanKeys(store, { start, end, revision: this.#latestRevision }, (entry) => {
      if (request.prevKv && !postpones) prevKvs.push(store.pairOf(entry));
      store.delete(entry);
    });
    const deleted = store.changeCount - changeCount;
    const response = DeleteRangeResponse.create({ deleted, prevKvs });
    return postponed ? { ...response, postponed } : response;
  }

  *txn(request: TxnRequest): Steps<TxnResponse, Wait> {
    if (isReadOnlyTxn(request)) return yield* this.evaluateReadOnly(request);
    const path = yield* chooseTxnPath(this.#store, request);
    yield* this.#checkTxn(request, path);
    const postpones = isLargeTxn(request);
    return yield* runTxn(request, path, {
      readAhead: (ops, at) => this.#readAhead(ops, at, postpones),
      run: (op) => this.#runOp(op, postpones),
    });
  }

  /**
   * Answers a read-only transaction without the log, at the revision of its first step. The caller
   * pins that revision during pauses.
   */
  *evaluateReadOnly(
    request: TxnRequest,
    { hidden }: Pick<RangeOptions, "hidden"> = {},
  ): Steps<TxnResponse, Wait> {
    const latest = this.#store.revision;
    const path = yield* chooseTxnPath(this.#store, request);
    const postpones = isLargeTxn(request);
    return yield* runTxn(request, path, {
      readAhead: (ops, at) => this.#readAhead(ops, at, postpones),
      run: (op) => this.#runRead(op, postpones, { latest, hidden }),
    });
  }

  #readAhead(ops: readonly RequestOp[], at: number, postpones: boolean): Wait | undefined {
    const store = this.#store;
    return store.reads.readAheadFrom(at, ops.length, (next) =>
      lookUpOp(store, ops[next]?.request, postpones),
    );
  }

  /** The revision that includes the earlier operations of the current transaction. */
  get #latestRevision(): number {
    return this.#store.hasChanges ? this.#store.writeRevision : this.#store.revision;
  }

  #checkPutLease({ lease }: PutRequest): void {
    if (lease !== 0n && !this.#lessor.get(lease)) throw new StoreError("leaseNotFound");
  }

  #checkPutKey({ key, ignoreValue, ignoreLease }: PutRequest): void {
    if (!ignoreValue && !ignoreLease) return;
    const { index, revision } = this.#store;
    if (!index.findExisting(toBinaryString(key), endOf(revision)))
      throw new StoreError("keyNotFound");
  }

  #put(request: PutRequest): PutResponse {
    const { operations } = this.#store;
    operations.puts++;
    operations.putBytes += request.key.length + request.value.length;
    const key = toBinaryString(request.key);
    const wantsPrevious = request.prevKv || request.ignoreValue;
    const previous = wantsPrevious ? this.#prevKv(key) : undefined;
    const lease = request.ignoreLease ? this.#leaseOf(key) : request.lease;
    this.#store.put(key, {
      value: request.ignoreValue ? (previous?.value ?? request.value) : request.value,
      lease,
    });
    return PutResponse.create({ prevKv: request.prevKv ? previous : undefined });
  }

  /** The index knows the lease, so the previous value need not be read from the disk. */
  #leaseOf(key: string): bigint {
    const { index, writeRevision } = this.#store;
    return index.findExisting(key, endOf(writeRevision))?.lease ?? 0n;
  }

  /** The current pair, including changes by earlier operations of the same transaction. */
  #prevKv(key: string): KeyValue | undefined {
    return this.#store.get(key, this.#store.writeRevision);
  }

  /**
   * Checks the whole transaction in advance, because no operation may fail once the first one has
   * run. If there are several errors, reports the one that etcd finds first.
   */
  *#checkTxn(request: TxnRequest, path: TxnPath): Steps<void, Wait> {
    const ops = flattenChosenOps(request, path);
    if (ops.length > 1) this.#store.operations.txns++;
    // The first operation with an error determines the answer, as in etcd 3.6.
    for (const [at, { request: op }] of ops.entries()) {
      if (op?.kind === "requestRange") this.#store.readRevision(op.value.revision);
      if (op?.kind !== "requestPut") continue;
      if (op.value.ignoreValue || op.value.ignoreLease) yield this.#readAhead(ops, at, true) ?? 0;
      this.#checkPutKey(op.value);
      this.#checkPutLease(op.value);
    }
  }

  #runOp(
    op: NonNullable<RequestOp["request"]>,
    postpones: boolean,
  ): ResponseOp | Steps<ResponseOp, Wait> {
    switch (op.kind) {
      case "requestRange":
        return answer("responseRange", this.#withHeader(this.#rangeInTxn(op.value, postpones)));
      case "requestPut":
        return answer("responsePut", this.#withHeader(this.#put(op.value)));
      case "requestDeleteRange":
        return this.#runDeletion(op.value, postpones);
      case "requestTxn":
        throw new Error("A nested transaction is run by runTxn");
      default:
        return unreachable(op, "operation");
    }
  }

  *#runDeletion(request: DeleteRangeRequest, postpones: boolean): Steps<ResponseOp, Wait> {
    const response = yield* this.deleteRange(request, postpones);
    return answer("responseDeleteRange", this.#withHeader(response));
  }

  #runRead(
    op: NonNullable<RequestOp["request"]>,
    postpones: boolean,
    { latest, hidden }: Required<RangeOptions>,
  ): ResponseOp {
    if (op.kind !== "requestRange") throw new Error(`A read-only transaction holds a ${op.kind}`);
    if (op.value.revision > latest) throw new StoreError("futureRevision");
    const response = postpones
      ? postponeRange(this.#store, op.value, { upTo: endOf(latest), hidden })
      : range(this.#store, op.value, { latest, hidden });
    return answer("responseRange", this.#withHeader(response, latest));
  }

  /** Inside a transaction, a header holds only the revision after the operation. */
  #withHeader<T extends { readonly header: ResponseHeader | undefined }>(
    response: T,
    revision: number = this.#latestRevision,
  ): T {
    return { ...response, header: ResponseHeader.create({ revision }) };
  }

  /** A read of the latest revision sees the earlier writes of the transaction. */
  #rangeInTxn(request: RangeRequest, postpones: boolean): RangeResponse {
    if (postpones) return postponeRange(this.#store, request);
    return range(this.#store, request, { latest: this.#store.writeRevision });
  }
}

type Answer = NonNullable<ResponseOp["response"]>;

function answer<Kind extends Answer["kind"]>(
  kind: Kind,
  value: Extract<Answer, { readonly kind: Kind }>["value"],
): ResponseOp {
  // The type of `value` guarantees that kind and value match.
  return { response: { kind, value } as Answer };
}
