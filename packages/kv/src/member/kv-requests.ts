/**
 * Answers the requests of etcd's KV service. It defines the order of the steps:
 *
 *     write   validate ─▶ turn ─▶ quota ─▶ log ─▶ raft ─▶ apply ─▶ result ─▶ response
 *     read    validate ─▶ (linearizable: one ReadIndex round for all) ─▶ turn ─▶ local state ─▶ response
 *
 * Large results are read over several event loop turns. For a write, this happens after it is
 * applied (large-range.ts).
 */
import { assert, type Clock, type Deferred } from "@sagong/base";
import type { EncodedMessage } from "@sagong/rpc";
import { AnswerCursor } from "../apply/answer-cursor.ts";
import type { Applier } from "../apply/applier.ts";
import type { ChunkPool } from "../apply/chunk-pool.ts";
import type { GuardedKeys } from "../apply/guarded-keys.ts";
import { lookUpRange, lookUpTxn } from "../apply/look-ups.ts";
import { isLargeDeletion, isLargeTxn } from "../apply/postponed-reads.ts";
import { openRange, type RangeCursor, type ReadableState } from "../apply/range-cursor.ts";
import { joinTxn, splitTxn } from "../apply/split-txn.ts";
import { isReadOnlyTxn, isSerializableTxn } from "../apply/txn.ts";
import {
  validateDeleteRange,
  validatePut,
  validateRange,
  validateTxn,
} from "../apply/validate-request.ts";
import type { Access } from "../authentication/access.ts";
import type { Caller } from "../authentication/authenticator.ts";
import type { StateMedium } from "../backend/state-medium.ts";
import type { LinearizableReads } from "../consensus/linearizable-reads.ts";
import { PendingRead } from "../consensus/pending-read.ts";
import { StoreError } from "../errors/store-error.ts";
import { Lane } from "../fairness/client.ts";
import { hasRoom, readWithRoom, SMALL_ANSWER_BYTES } from "../fairness/large-answer.ts";
import type { Fairness } from "../fairness/open-fairness.ts";
import type { Ticket } from "../fairness/ticket.ts";
import { firstKeyOf } from "../fairness/write-cost.ts";
import {
  type CompactionRequest,
  type CompactionResponse,
  type DeleteRangeRequest,
  type DeleteRangeResponse,
  type PutRequest,
  type PutResponse,
  type RangeRequest,
  type RangeResponse,
  type RequestOp,
  type ResponseHeader,
  TxnRequest,
  TxnResponse,
} from "../gen/rpc.ts";
import type { WorkMetrics } from "../http/work-metrics.ts";
import type { KeyRange } from "../mvcc/key-range.ts";
import type { Steps, Wait } from "../mvcc/steps.ts";
import type { BackgroundLoop } from "../state/background-loop.ts";
import type { StepDriver } from "../state/step-driver.ts";
import type { HeapUse } from "../upkeep/heap-use.ts";
import { allLeasesFit, rangeDeletionsIn, writeIfDeletionsFit } from "./check-deletion.ts";
import type { ClientProposer } from "./client-proposer.ts";
import type { GuardedKeyAccess } from "./guarded-key-access.ts";
import { ANSWER_BYTES_MAX, finishRange } from "./large-range.ts";
import { streamRange, validateRangeStream } from "./range-stream.ts";
import type { HeaderFactory } from "./response-headers.ts";

/** An `EncodedMessage` consists of stored bytes. It is used for answers that can hold many pairs. */
type RangeAnswer = RangeResponse | EncodedMessage;
type DeleteRangeAnswer = DeleteRangeResponse | EncodedMessage;
type TxnAnswer = TxnResponse | EncodedMessage;

interface KvRequestsParts extends ReadableState {
  readonly driver: StepDriver;
  readonly fairness: Fairness;
  readonly clock: Pick<Clock, "monotonicMs" | "schedule">;
  readonly maxTxnOps: number;
  readonly heap: HeapUse;
  readonly medium: Pick<StateMedium, "space" | "flush">;
  readonly header: HeaderFactory;
  readonly applier: Pick<Applier, "keys">;
  readonly log: ClientProposer;
  readonly reads: LinearizableReads;
  readonly compaction: Pick<BackgroundLoop, "waitUntilIdle">;
  /** Memory for the answers to large ranges. */
  readonly chunks: ChunkPool;
  readonly access: Access;
  readonly metrics: Pick<WorkMetrics, "onRange">;
  /** Undefined if every caller may access all keys. */
  readonly guard: GuardedKeyAccess | undefined;
}

/**
 * The answer to a transaction may be this much larger than all stored versions together. Without a
 * limit, a small request could read the whole store thousands of times.
 */
const TXN_EXTRA_BYTES = 256 * 1024 * 1024;
/** A range of more keys needs several steps, so it does not begin without room for its answer. */
const LONG_RANGE_KEYS = 256;
/** Maximum wait for room with a pinned revision. A client that reads no answers must not stop compactions. */
const PINNED_WAIT_MS = 60_000;

export class KvRequests {
  readonly #parts: KvRequestsParts;

  constructor(parts: KvRequestsParts) {
    this.#parts = parts;
  }

  range(request: RangeRequest, caller?: Caller): RangeAnswer | PromiseLike<RangeAnswer> {
    validateRange(request);
    const hidden = this.#guardedKeysFor(caller)?.hiddenRangeFor(request);
    const lane = request.rangeEnd.length === 0 ? Lane.get : Lane.range;
    const ticket = this.#parts.fairness.clients.admit(caller, lane, request.key);
    const read = (): RangeAnswer | Promise<RangeAnswer> =>
      this.#readInTurn(ticket, () => {
        this.#checkRead(request, request.revision, caller);
        return this.#timedRange(request, hidden, ticket);
      });
    return request.serializable ? read() : this.#linearizably(read);
  }

  async *rangeStream(request: RangeRequest, caller?: Caller): AsyncGenerator<EncodedMessage> {
    validateRangeStream(request);
    const hidden = this.#guardedKeysFor(caller)?.hiddenRangeFor(request);
    const ticket = this.#parts.fairness.clients.admit(caller, Lane.range, request.key);
    if (!request.serializable) await this.#parts.reads.wait();
    const checkAccess = (revision: number): void => this.#checkRead(request, revision, caller);
    yield* streamRange(this.#parts, { request, hidden, ticket, checkAccess });
  }

  /** Throws synchronously if the request is refused before it enters the log. */
  put(request: PutRequest, caller?: Caller): PromiseLike<PutResponse> {
    validatePut(request);
    this.#guardedKeysFor(caller)?.checkPut(request);
    const write = (): PromiseLike<PutResponse> =>
      this.#parts.log.propose("put", request, caller, caller?.encodedRequest);
    if (request.lease === 0n || allLeasesFit(this.#parts)) return write();
    return this.#whenDeletable({ puts: request }, write);
  }

  deleteRange(request: DeleteRangeRequest, caller?: Caller): PromiseLike<DeleteRangeAnswer> {
    validateDeleteRange(request);
    if (request.rangeEnd.length === 0) return this.#delete(request, caller);
    return this.#whenDeletable({ deletions: [request] }, () => this.#delete(request, caller));
  }

  #delete(request: DeleteRangeRequest, caller: Caller | undefined): PromiseLike<DeleteRangeAnswer> {
    const hidden = this.#guardedKeysFor(caller)?.hiddenRangeFor(request);
    if (hidden) return this.#deleteVisibleKeys(hidden, request, caller);
    const applied = this.#parts.log.propose("deleteRange", request, caller, caller?.encodedRequest);
    return isLargeDeletion(request) ? this.#completeWrite(applied, request.key, caller) : applied;
  }

  txn(request: TxnRequest, caller?: Caller): TxnAnswer | PromiseLike<TxnAnswer> {
    validateTxn(request, this.#parts.maxTxnOps);
    const hidden = this.#guardedKeysFor(caller)?.hiddenRangeForTxn(request);
    if (isReadOnlyTxn(request)) {
      const lane = isLargeTxn(request) ? Lane.range : Lane.get;
      const ticket = this.#parts.fairness.clients.admit(caller, lane, firstKeyOf(request));
      const read = (): TxnAnswer | Promise<TxnAnswer> =>
        this.#readInTurn(ticket, () => this.#readTxn(request, hidden, ticket));
      return isSerializableTxn(request) ? read() : this.#linearizably(read);
    }
    const deletions = rangeDeletionsIn(request);
    if (deletions.length === 0 && allLeasesFit(this.#parts))
      return this.#writeTxn(request, hidden, caller);
    return this.#whenDeletable({ deletions, puts: request }, () =>
      this.#writeTxn(request, hidden, caller),
    );
  }

  #readTxn(
    request: TxnRequest,
    hidden: KeyRange | undefined,
    ticket: Ticket,
  ): TxnAnswer | Promise<TxnAnswer> {
    const { store, driver } = this.#parts;
    const { caller } = ticket;
    const checkAccess = (): void => {
      const { auth, authenticator, authorization } = this.#parts.access;
      if (auth.isEnabled) authorization.checkTxn(authenticator.requesterOf(caller), request);
    };
    checkAccess();
    const lookUp = (): void => lookUpTxn(store, request);
    const steps = this.#evaluateTxn(request, hidden, ticket);
    const options = { pins: true, signal: caller?.signal, owner: ticket.client };
    return this.#whenFetched({ lookUp, checkAccess }, ticket, () => driver.run(steps, options));
  }

  *#evaluateTxn(
    request: TxnRequest,
    hidden: KeyRange | undefined,
    ticket: Ticket,
  ): Steps<TxnAnswer | Promise<TxnAnswer>, Wait> {
    const header = this.#parts.header();
    const evaluated = yield* this.#parts.applier.keys.evaluateReadOnly(request, { hidden });
    const response = { ...evaluated, header };
    return isLargeTxn(request) ? this.#readPostponedPairs(response, ticket) : response;
  }

  #whenDeletable<T>(
    checked: Parameters<typeof writeIfDeletionsFit>[0],
    write: () => PromiseLike<T>,
  ): PromiseLike<T> {
    const steps = writeIfDeletionsFit(checked, this.#parts, write);
    // The driver flattens a promise of a promise.
    return this.#parts.driver.run<PromiseLike<T>>(steps) as PromiseLike<T>;
  }

  #writeTxn(
    request: TxnRequest,
    hidden: KeyRange | undefined,
    caller: Caller | undefined,
  ): PromiseLike<TxnAnswer> {
    if (hidden) return this.#txnOnVisibleKeys(hidden, request, caller);
    const applied = this.#parts.log.propose("txn", request, caller, caller?.encodedRequest);
    return isLargeTxn(request)
      ? this.#completeWrite(applied, firstKeyOf(request), caller)
      : applied;
  }

  async #deleteVisibleKeys(
    hidden: KeyRange,
    request: DeleteRangeRequest,
    caller: Caller | undefined,
  ): Promise<DeleteRangeResponse> {
    const op: RequestOp = { request: { kind: "requestDeleteRange", value: request } };
    const { header, responses } = await this.#txnOnVisibleKeys(
      hidden,
      TxnRequest.create({ success: [op] }),
      caller,
    );
    const [answer] = responses;
    assert(answer?.response?.kind === "responseDeleteRange", "a deletion is answered as one");
    return { ...answer.response.value, header };
  }

  /**
   * The extra operations created by splitting do not count towards the client's operation limit.
   */
  async #txnOnVisibleKeys(
    hidden: KeyRange,
    request: TxnRequest,
    caller: Caller | undefined,
  ): Promise<TxnResponse> {
    const split = splitTxn(request, hidden);
    const applied = this.#parts.log.propose("txn", split, caller);
    if (!isLargeTxn(split)) return joinTxn(request, await applied);
    const answer = await this.#completeWrite(applied, firstKeyOf(request), caller);
    return joinTxn(request, TxnResponse.decode(answer.toBytes()));
  }

  async #completeWrite(
    applied: PromiseLike<TxnResponse | DeleteRangeResponse>,
    key: Uint8Array,
    caller: Caller | undefined,
  ): Promise<EncodedMessage> {
    const response = await applied;
    try {
      const ticket = this.#parts.fairness.clients.ticketOf(caller, Lane.range, key);
      return await ticket.measure(() => this.#readPostponedPairs(response, ticket));
    } catch (error) {
      // A snapshot has replaced the pairs. Returning "compacted" would wrongly suggest that nothing
      // was written.
      const isLost = error instanceof StoreError && error.code === "compacted";
      throw isLost ? new StoreError("timeout", { cause: error }) : error;
    }
  }

  /** Reads the pairs that the applier has postponed. */
  #readPostponedPairs(
    response: TxnResponse | DeleteRangeResponse,
    ticket: Ticket,
  ): EncodedMessage | Promise<EncodedMessage> {
    const { store, chunks } = this.#parts;
    const cursor = new AnswerCursor(this.#parts, response, chunks);
    let bytes: number | undefined;
    try {
      const mayRead = store.phase.canRead && !store.reads.isSlow;
      if (mayRead && cursor.step()) bytes = cursor.byteLength;
    } catch (error) {
      cursor.close();
      throw error;
    }
    if (bytes !== undefined && bytes <= SMALL_ANSWER_BYTES) return cursor.finish();
    if (hasRoom(ticket, bytes)) {
      return readWithRoom(ticket, bytes, () =>
        bytes === undefined ? this.#finishPairs(cursor, ticket) : cursor.finish(),
      );
    }
    // A new cursor waits without the pairs that this one has read.
    const unread = new AnswerCursor(this.#parts, response, chunks);
    cursor.close();
    return this.#readPairsLater(unread, bytes, ticket);
  }

  async #readPairsLater(
    cursor: AnswerCursor,
    bytes: number | undefined,
    ticket: Ticket,
  ): Promise<EncodedMessage> {
    let isPinned = true;
    const timer = this.#parts.clock.schedule(PINNED_WAIT_MS, () => {
      isPinned = false;
      cursor.close();
    });
    try {
      return await readWithRoom(ticket, bytes, () => {
        timer.cancel();
        if (!isPinned) throw new StoreError("timeout");
        return this.#finishPairs(cursor, ticket);
      });
    } finally {
      timer.cancel();
      cursor.close();
    }
  }

  async #finishPairs(cursor: AnswerCursor, ticket: Ticket): Promise<EncodedMessage> {
    const { store, driver } = this.#parts;
    const bytesMax = Math.min(ANSWER_BYTES_MAX, store.log.bytes + TXN_EXTRA_BYTES);
    await finishRange(cursor, driver, { ticket, signal: ticket.caller?.signal, bytesMax });
    return cursor.finish();
  }

  /** With `physical`, resolves only after the space has been freed. */
  async compact(request: CompactionRequest, caller?: Caller): Promise<CompactionResponse> {
    const { log, compaction, guard } = this.#parts;
    const plain = guard?.compactionOf(caller);
    if (plain) {
      const { revision } = request;
      await this.#linearizably(() =>
        this.#parts.store.phase.whenReadable(() => plain.checkCompaction(revision)),
      );
      await plain.setMark(revision, log, caller);
      return { header: this.#parts.header() };
    }
    const response = await log.propose("compact", request, caller);
    if (request.physical) await compaction.waitUntilIdle();
    return response;
  }

  /** Throws if the caller may not read the request's keys at `revision`. */
  #checkRead(request: RangeRequest, revision: number, caller: Caller | undefined): void {
    const { auth, authenticator, authorization } = this.#parts.access;
    if (auth.isEnabled) authorization.checkRange(authenticator.requesterOf(caller), request);
    this.#parts.guard?.compactionOf(caller)?.checkRead(revision);
  }

  #timedRange(
    request: RangeRequest,
    hidden: KeyRange | undefined,
    ticket: Ticket,
  ): RangeAnswer | Promise<RangeAnswer> {
    const { clock, metrics } = this.#parts;
    const startedMs = clock.monotonicMs();
    const recordDuration = (isSuccess: boolean): void =>
      metrics.onRange(isSuccess, (clock.monotonicMs() - startedMs) / 1_000);
    try {
      const answer = this.#parts.store.reads.isSlow
        ? this.#rangeAfterFetch(request, hidden, ticket)
        : this.#rangeNow(request, hidden, ticket);
      // The caller gets the error from `answer` itself.
      if (answer instanceof Promise)
        answer.then(
          () => recordDuration(true),
          () => recordDuration(false),
        );
      else recordDuration(true);
      return answer;
    } catch (error) {
      recordDuration(false);
      throw error;
    }
  }

  #rangeAfterFetch(
    request: RangeRequest,
    hidden: KeyRange | undefined,
    ticket: Ticket,
  ): RangeAnswer | Promise<RangeAnswer> {
    const lookUp = (): void => lookUpRange(this.#parts.store, request, hidden);
    const checkAccess = (): void => this.#checkRead(request, request.revision, ticket.caller);
    return this.#whenFetched({ lookUp, checkAccess }, ticket, () =>
      this.#rangeNow(request, hidden, ticket),
    );
  }

  /**
   * Reads once the data for `lookUp` is in memory. After a wait, it checks the access again and reads
   * the state of that later moment. That state is as linearizable as the earlier one.
   */
  #whenFetched<T>(
    { lookUp, checkAccess }: { readonly lookUp: () => void; readonly checkAccess: () => void },
    ticket: Ticket,
    read: () => T | Promise<T>,
  ): T | Promise<T> {
    const { reads, phase } = this.#parts.store;
    const fetched = reads.readAhead(lookUp);
    if (!fetched) return read();
    return fetched.then(() =>
      phase.whenReadable(() => {
        ticket.throwIfOver();
        checkAccess();
        return ticket.measure(read);
      }),
    );
  }

  #rangeNow(
    request: RangeRequest,
    hidden: KeyRange | undefined,
    ticket: Ticket,
  ): RangeAnswer | Promise<RangeAnswer> {
    const header = this.#parts.header();
    const cursor = openRange(this.#parts, request, { pool: this.#parts.chunks, hidden });
    const mustWait = isLongRange(request, cursor) && !hasRoom(ticket, undefined);
    const bytes = !mustWait && cursor.step() ? cursor.byteLength : undefined;
    if (bytes !== undefined && bytes <= SMALL_ANSWER_BYTES) return cursor.finish(header);
    if (hasRoom(ticket, bytes)) {
      return readWithRoom(ticket, bytes, () =>
        bytes === undefined ? this.#finishRange(cursor, header, ticket) : cursor.finish(header),
      );
    }
    // The range begins again later, so that it holds neither memory nor a revision meanwhile.
    cursor.close();
    return readWithRoom(ticket, bytes, () => this.#restartRange(request, hidden, ticket));
  }

  #restartRange(
    request: RangeRequest,
    hidden: KeyRange | undefined,
    ticket: Ticket,
  ): Promise<EncodedMessage> {
    return this.#parts.store.phase.whenReadable(() => {
      this.#checkRead(request, request.revision, ticket.caller);
      const cursor = openRange(this.#parts, request, { pool: this.#parts.chunks, hidden });
      cursor.pin();
      return this.#finishRange(cursor, this.#parts.header(), ticket);
    });
  }

  async #finishRange(
    cursor: RangeCursor,
    header: ResponseHeader,
    ticket: Ticket,
  ): Promise<EncodedMessage> {
    const limits = { ticket, signal: ticket.caller?.signal, bytesMax: ANSWER_BYTES_MAX };
    await finishRange(cursor, this.#parts.driver, limits);
    return cursor.finish(header);
  }

  #readInTurn<T>(ticket: Ticket, read: () => T | Promise<T>): T | Promise<T> {
    const { fairness, store } = this.#parts;
    return fairness.turns.run(ticket, () => store.phase.whenReadable(read));
  }

  #guardedKeysFor(caller: Caller | undefined): GuardedKeys | undefined {
    return this.#parts.guard?.keysForbiddenTo(caller);
  }

  #linearizably<T>(read: () => T | Promise<T>): Deferred<T> {
    const pending = new PendingRead(read);
    this.#parts.reads.whenReadable(pending);
    return pending;
  }
}

/** Must be called before the cursor's first step. At an older revision, the number of keys is unknown. */
function isLongRange({ rangeEnd, countOnly, limit }: RangeRequest, cursor: RangeCursor): boolean {
  const isLimited = rangeEnd.length === 0 || countOnly || (limit > 0 && limit <= LONG_RANGE_KEYS);
  return !isLimited && cursor.totals.count > LONG_RANGE_KEYS;
}
