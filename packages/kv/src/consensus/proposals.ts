/**
 * Proposes requests and returns their applied results. It batches the requests of one event loop
 * turn. With many clients, a batch may span several turns (batch-delay.ts). It proposes the batch
 * to raft, and answers when the apply path reports the results. It manages the waiting requests,
 * their maximum number and their timeouts. It does not know the content of requests or results.
 *
 * - While there is no leader, batches wait here. They are proposed to the next leader in order.
 * - Raft binds a batch to one term. If the batch has not appeared when an entry of a later term is
 *   applied, it is lost for good, and only then is it proposed again. If a snapshot may contain the
 *   batch, its fate is unknown, and its clients get a timeout, as in etcd.
 * - A request is dropped if its client has left while it waited here. It could undo a later write.
 * - A batch that may be among the committed entries gets no timeout while the member keeps applying
 *   them. A client would gain nothing from an unknown outcome, and has its own deadline.
 *
 * Invariant: ids increase, so batches are ordered by deadline, and one timer for the first batch is
 * enough.
 */
import { type Clock, Deferred, EMPTY_BYTES, type Timer } from "@sagong/base";
import type { RaftNode, RaftStatus } from "@sagong/raft";
import { StoreError } from "../errors/store-error.ts";
import { BatchDelay } from "./batch-delay.ts";
import { encodeBatch, type EncodedRequest } from "./request-batch.ts";
import { EncodeBuffer } from "./encode-buffer.ts";
import { SequenceTable } from "./sequence-table.ts";

interface ProposalsOptions<Result, Response> {
  readonly memberId: bigint;
  readonly raft: Pick<RaftNode, "propose" | "status" | "onLeaderChange">;
  readonly clock: Clock;
  /** Maximum time from proposal to result. In etcd, 5 s + 2 × election timeout. */
  readonly timeoutMs: number;
  readonly electionTimeoutMs: number;
  /** Returns the time at which the state machine last made progress. */
  readonly lastSliceMs: () => number;
  /** Returns true if a batch that raft has rejected may be retried with a later leader. */
  readonly isRetryable: (error: unknown) => boolean;
  /** The first request id. Ids must be higher than all ids from earlier runs of this member. */
  readonly firstId: number;
  /** Converts a result into the response to the client, or throws the error for the client. */
  readonly respond: (result: Result) => Response;
  /** Called for each request that ends without a result. */
  readonly onFailed?: () => void;
  /** Runs a callback after the work of the current turn of the event loop. */
  readonly afterCurrent: (callback: () => void) => void;
}

interface Batch {
  readonly firstId: number;
  readonly startedMs: number;
  /** The id after the last request of the batch. */
  endId: number;
  readonly requests: EncodedRequest[];
  /** The only term in which the batch can be applied. Undefined if it waits here, or if that is unknown. */
  term: number | undefined;
  /** The commit index at the batch's timeout. */
  overdueIndex?: number;
}

/** Maximum number of requests that wait for their results. Further requests fail with "too many requests". */
const PENDING_MAX = 20_000;
/**
 * Maximum number of committed entries that are not applied yet. Above it, the member accepts no new
 * requests, as in etcd.
 */
const COMMIT_APPLY_GAP_MAX = 5_000;
/** Interval at which overdue batches are checked while they wait for committed entries. */
const OVERDUE_POLL_MS = 100;
/** A batch that exceeds this size is proposed at once, and another one begins. */
const BATCH_BYTES = 512 * 1024;
/** Enough for the requests of one connection in one turn. Larger batches get their own memory. */
const ENCODE_BUFFER_BYTES = 128 * 1024;
/** An empty transaction. It takes the place of a dropped request, because ids are consecutive. */
const NO_OPERATION: EncodedRequest = { kind: "txn", body: EMPTY_BYTES, requester: undefined };

export class Proposals<Result, Response> {
  readonly #options: ProposalsOptions<Result, Response>;
  readonly #pending: SequenceTable<Deferred<Response>>;
  /** Batches with unanswered requests, in order. */
  #batches: Batch[] = [];
  /** Batches that raft does not have and that wait for a leader, in order. */
  #waiting: Batch[] = [];
  /** Requests of the batch that is being collected. */
  #gathered: EncodedRequest[] = [];
  #gatheredBytes = 0;
  /** Raft copies proposed data, so a batch needs this memory only until it is proposed. */
  readonly #buffer = new EncodeBuffer(ENCODE_BUFFER_BYTES);
  #gathering: Batch | undefined;
  readonly #delay: BatchDelay;
  /** Whether `#flush` will run at the end of this turn. */
  #isFlushing = false;
  #timer: Timer | undefined;
  #closed: Error | undefined;
  /** The time when the current leader was first seen, for etcd's more specific timeout message. */
  #leaderSinceMs = Number.NEGATIVE_INFINITY;
  #leaderId: bigint | undefined;
  #appliedTerm = 0;
  readonly #unsubscribe: () => void;
  readonly #flush = (): void => {
    this.#isFlushing = false;
    if (this.#gathering && !this.#tryDelayBatch()) this.#proposeGathered();
  };

  constructor(options: ProposalsOptions<Result, Response>) {
    this.#options = options;
    this.#pending = new SequenceTable(options.firstId);
    this.#delay = new BatchDelay(options.clock, this.#flush);
    this.#leaderId = options.raft.status().leaderId;
    this.#unsubscribe = options.raft.onLeaderChange((status) => this.#onLeaderChange(status));
  }

  get pendingCount(): number {
    return this.#pending.size;
  }

  /** Throws `StoreError` if too many requests are waiting, or the reason that `close` was called with. */
  propose(request: EncodedRequest): Deferred<Response> {
    if (this.#closed) throw this.#closed;
    if (this.#pending.size >= PENDING_MAX) throw new StoreError("tooManyRequests");
    const batch = this.#gathering ?? this.#startBatch();
    const pending = new Deferred<Response>();
    this.#pending.add(pending);
    batch.endId++;
    this.#gathered.push(request);
    this.#gatheredBytes += request.body.length;
    if (this.#gatheredBytes >= BATCH_BYTES) this.#flush();
    else this.#flushSoon();
    return pending;
  }

  /** Answers the request with `id`, which has been applied. Returns false if it no longer waits here. */
  complete(id: number, result: Result): boolean {
    const pending = this.#pending.take(id);
    if (!pending) return false;
    // No request is in flight, so the gathered requests can be proposed.
    if (this.#gathering && this.#pending.size === this.#gathered.length) this.#flushSoon();
    try {
      pending.resolve(this.#options.respond(result));
    } catch (error) {
      pending.reject(error);
    }
    return true;
  }

  /** Called after the results of entries up to one of `term`. Proposes lost batches again. */
  onApplied(term: number): void {
    if (term === this.#appliedTerm) return;
    this.#appliedTerm = term;
    for (const batch of this.#batches) {
      if (batch.term === undefined || batch.term >= term) continue;
      batch.term = undefined;
      if (this.#closed) this.#rejectBatch(batch, this.#closed);
      else if (batch.requests.some((_, i) => this.#pending.get(batch.firstId + i)))
        this.#waiting.push(batch);
    }
    this.#waiting.sort((a, b) => a.firstId - b.firstId);
    this.#proposeWaiting();
  }

  /** Called when a snapshot has replaced the entries up to one of `term`. Their results never come. */
  onSnapshot(term: number): void {
    for (const batch of this.#batches) {
      if (batch.term === undefined || batch.term > term) continue;
      if (batch.term < term) this.#rejectBatch(batch, new StoreError("timeoutLeaderFailed"));
      batch.term = undefined;
    }
  }

  /**
   * Called when this member has been removed, and so would not see the results of new proposals.
   * Clients are told that nothing was proposed, so that they try another member. Earlier proposals
   * may still be applied here.
   */
  leave(): void {
    const error = new StoreError("noLeader");
    this.#closed ??= error;
    const batches = [...this.#waiting, ...(this.#gathering ? [this.#gathering] : [])];
    this.#waiting = [];
    this.#gathered = [];
    this.#gathering = undefined;
    for (const batch of batches) this.#rejectBatch(batch, error);
  }

  close(error: Error): void {
    this.#closed = error;
    this.#unsubscribe();
    this.#timer?.cancel();
    this.#delay.stop();
    this.#waiting = [];
    this.#gathered = [];
    this.#gathering = undefined;
    for (const batch of this.#batches) this.#rejectBatch(batch, error);
    this.#batches = [];
  }

  #startBatch(): Batch {
    const { commitIndex, appliedIndex } = this.#options.raft.status();
    if (commitIndex - appliedIndex > COMMIT_APPLY_GAP_MAX) {
      throw new StoreError("tooManyRequests");
    }
    const firstId = this.#pending.nextId;
    const startedMs = this.#options.clock.monotonicMs();
    const batch: Batch = {
      firstId,
      startedMs,
      endId: firstId,
      requests: this.#gathered,
      term: undefined,
    };
    this.#gathering = batch;
    this.#dropAnswered();
    this.#batches.push(batch);
    this.#timer ??= this.#options.clock.schedule(this.#options.timeoutMs, () => this.#expire());
    return batch;
  }

  #flushSoon(): void {
    if (this.#isFlushing) return;
    this.#isFlushing = true;
    this.#options.afterCurrent(this.#flush);
  }

  #tryDelayBatch(): boolean {
    const requests = this.#gathered.length;
    const underWay = this.#pending.size - requests;
    return this.#delay.tryDelay({ requests, bytes: this.#gatheredBytes, underWay });
  }

  #dropAnswered(): void {
    let answered = 0;
    const { oldestId } = this.#pending;
    for (const { endId } of this.#batches) {
      if (endId > oldestId) break;
      answered++;
    }
    if (answered > 0) this.#batches.splice(0, answered);
  }

  #proposeGathered(): void {
    const batch = this.#gathering;
    if (!batch) return;
    this.#gathering = undefined;
    this.#gathered = [];
    this.#gatheredBytes = 0;
    this.#proposeBatch(batch);
  }

  #proposeBatch(batch: Batch): void {
    // The batch waits behind other waiting batches, to keep the order of requests.
    if (this.#waiting.length > 0) return void this.#waiting.push(batch);
    const origin = { memberId: this.#options.memberId, firstSequence: batch.firstId };
    try {
      batch.term = this.#options.raft.propose(encodeBatch(origin, batch.requests, this.#buffer));
    } catch (error) {
      if (this.#options.isRetryable(error)) this.#waiting.push(batch);
      else this.#rejectBatch(batch, new StoreError("tooManyRequests", { cause: error }));
    }
  }

  #rejectBatch({ firstId, endId }: Batch, error: Error): void {
    for (let id = firstId; id < endId; id++) {
      const pending = this.#pending.take(id);
      if (pending) this.#options.onFailed?.();
      pending?.reject(error);
    }
  }

  #onLeaderChange(status: RaftStatus): void {
    if (status.leaderId !== this.#leaderId) {
      this.#leaderId = status.leaderId;
      if (status.leaderId !== undefined) this.#leaderSinceMs = this.#options.clock.monotonicMs();
    }
    if (status.leaderId !== undefined) this.#proposeWaiting();
  }

  #proposeWaiting(): void {
    const waiting = this.#waiting;
    this.#waiting = [];
    for (const batch of waiting) {
      for (const [i, { call }] of batch.requests.entries()) {
        if (!(call?.isOver ?? call?.signal?.aborted)) continue;
        batch.requests[i] = NO_OPERATION;
        this.#pending.take(batch.firstId + i)?.reject(new StoreError("cancelled"));
      }
      this.#proposeBatch(batch);
    }
  }

  #expire(): void {
    this.#timer = undefined;
    const { clock, timeoutMs, raft, lastSliceMs } = this.#options;
    const nowMs = clock.monotonicMs();
    const { commitIndex, appliedIndex } = raft.status();
    const isApplying = nowMs - lastSliceMs() < timeoutMs;
    this.#dropAnswered();
    for (const batch of this.#batches) {
      if (batch.startedMs + timeoutMs > nowMs) break;
      batch.overdueIndex ??= commitIndex;
    }
    for (let batch = this.#batches[0]; batch; batch = this.#batches[0]) {
      const { startedMs, overdueIndex } = batch;
      if (overdueIndex === undefined || (isApplying && overdueIndex > appliedIndex)) {
        const leftMs = overdueIndex === undefined ? startedMs + timeoutMs - nowMs : OVERDUE_POLL_MS;
        this.#timer = clock.schedule(leftMs, () => this.#expire());
        return;
      }
      this.#batches.shift();
      // The batch must not be proposed to a later leader.
      const isNotApplied = this.#waiting[0] === batch;
      if (isNotApplied) this.#waiting.shift();
      this.#rejectBatch(batch, this.#timeoutError(startedMs, isNotApplied));
    }
  }

  /**
   * Returns etcd's timeout error. Like etcd, it blames the previous leader's failure if the request
   * began at most two election timeouts before the current leader was seen.
   */
  #timeoutError(startedMs: number, isNotApplied: boolean): StoreError {
    const lostMs = this.#leaderSinceMs - 2 * this.#options.electionTimeoutMs;
    const leaderFailed = startedMs > lostMs && startedMs < this.#leaderSinceMs;
    return new StoreError(leaderFailed ? "timeoutLeaderFailed" : "timeout", { isNotApplied });
  }
}
