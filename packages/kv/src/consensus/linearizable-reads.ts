/**
 * Linearizable reads without a log entry (Raft thesis §6.4). A read may be answered as soon as the
 * local state machine has applied all entries that were committed when the read arrived. One
 * ReadIndex round serves every read that arrived before the round began.
 *
 *     read a, b ──┐                      ┌── wait for applied ── serve a, b
 *                 └─ round 1 (a, b) ─────┘
 *     read c, d ─────── wait ──┐ round 2 (c, d) …
 *
 * Invariant: a read joins only a round that has not begun yet. The index of a running round may be
 * older than the read. etcd issue #20418 shows the consequence.
 *
 * If a round fails (no leader, leader changed, message dropped), it is requested again. That is
 * safe, because a read has no effect.
 */
import type { Clock, Timer } from "@sagong/base";
import type { RaftNode } from "@sagong/raft";
import { StoreError } from "../errors/store-error.ts";
import type { AppliedWaiters } from "./applied-waiters.ts";

interface LinearizableReadsOptions {
  readonly raft: Pick<RaftNode, "readIndex" | "onLeaderChange">;
  readonly applied: AppliedWaiters;
  readonly clock: Clock;
  /** Time after which a read fails with "request timed out". */
  readonly timeoutMs: number;
  /** Returns the time at which the state machine last made progress. A confirmed read waits while it does. */
  readonly lastSliceMs?: () => number;
  /** Runs a callback after the event loop has read all sockets that are ready. */
  readonly defer: (callback: () => void) => void;
}

/** A waiting read. Either `readable` or `refused` is called, once and synchronously. No method may throw. */
export interface ReadWaiter {
  /** The local state may be read now. */
  readable(): void;
  refused(error: unknown): void;
  /** Called before the other methods if the round has ended, but its entries are not applied yet. */
  confirmed?(): void;
}

/** Delay after which the same round is requested again (etcd's readIndexRetryTime). */
const RETRY_MS = 500;
/** Maximum number of reads that wait for a round. Further reads fail with "too many requests". */
const READERS_MAX = 100_000;

export class LinearizableReads {
  readonly #options: LinearizableReadsOptions;
  /** Reads for the next round, which has not begun yet. */
  #nextReaders: ReadWaiter[] = [];
  #round: Round | undefined;
  #isBeginning = false;
  #closed = false;
  readonly #unsubscribe: () => void;
  /** Counts of failed rounds and of retried rounds. */
  readonly counts: RoundCounts = { failed: 0, slow: 0 };
  readonly #begin = (): void => this.#beginRound();

  constructor(options: LinearizableReadsOptions) {
    this.#options = options;
    this.#unsubscribe = options.raft.onLeaderChange((status) => {
      if (status.leaderId !== undefined) this.#round?.requestReadIndex();
    });
  }

  /** Calls `reader` when the local state may be read, or refuses it with `StoreError`. */
  whenReadable(reader: ReadWaiter): void {
    if (this.#closed) return reader.refused(new StoreError("stopped"));
    if (this.#nextReaders.length >= READERS_MAX) {
      return reader.refused(new StoreError("tooManyRequests"));
    }
    this.#nextReaders.push(reader);
    if (this.#round || this.#isBeginning) return;
    // A single member ends a round at once. Without this wait, each connection would get its own.
    this.#isBeginning = true;
    this.#options.defer(this.#begin);
  }

  /**
   * Resolves when the local state may be read. Rejects with `StoreError`. `isUnaffected` returns true
   * if no committed entry can change the caller's answer. The read then does not wait for them.
   */
  wait(isUnaffected?: () => boolean): Promise<void> {
    return new Promise((resolve, reject) => {
      const confirmed = (): void => (isUnaffected?.() ? resolve() : undefined);
      this.whenReadable({ readable: resolve, refused: reject, confirmed });
    });
  }

  /** Makes the current round and all waiting reads fail with "server stopped". */
  close(): void {
    this.#closed = true;
    this.#unsubscribe();
    const stopped = new StoreError("stopped");
    refuse(this.#nextReaders, stopped);
    this.#nextReaders = [];
    this.#round?.fail(stopped);
  }

  #beginRound(): void {
    this.#isBeginning = false;
    const readers = this.#nextReaders;
    if (readers.length === 0) return; // close() has refused all readers.
    this.#nextReaders = [];
    const round = new Round(this.#options, this.counts);
    this.#round = round;
    void this.#serve(round, readers);
  }

  /** Never rejects. */
  async #serve(round: Round, readers: readonly ReadWaiter[]): Promise<void> {
    try {
      const index = await this.#end(round);
      const { applied } = this.#options;
      if (index > applied.appliedIndex) for (const reader of readers) reader.confirmed?.();
      if (index > applied.appliedIndex) await applied.waitWithTimeout(index, this.#options);
    } catch (error) {
      return refuse(readers, error);
    }
    for (const reader of readers) reader.readable();
  }

  /**
   * Returns the round's index. The next round may begin as soon as this round has its index or has
   * failed.
   */
  async #end(round: Round): Promise<number> {
    try {
      return await round.index;
    } finally {
      this.#round = undefined;
      if (this.#nextReaders.length > 0) this.#beginRound();
    }
  }
}

function refuse(readers: readonly ReadWaiter[], error: unknown): void {
  for (const reader of readers) reader.refused(error);
}

interface RoundCounts {
  failed: number;
  slow: number;
}

/** Repeats the request until an answer arrives. An answer to any of the requests counts, even a late one. */
class Round {
  readonly index: Promise<number>;
  readonly #raft: LinearizableReadsOptions["raft"];
  readonly #clock: Clock;
  readonly #deadlineMs: number;
  #resolve: (index: number) => void = () => {};
  #reject: (error: Error) => void = () => {};
  readonly #counts: RoundCounts;
  #timer: Timer | undefined;
  #isSlow = false;
  #ended = false;

  constructor(options: LinearizableReadsOptions, counts: RoundCounts) {
    this.#counts = counts;
    this.#raft = options.raft;
    this.#clock = options.clock;
    this.#deadlineMs = options.clock.monotonicMs() + options.timeoutMs;
    this.index = new Promise((resolve, reject) => {
      this.#resolve = resolve;
      this.#reject = reject;
    });
    this.requestReadIndex();
  }

  requestReadIndex(): void {
    if (this.#ended) return;
    const leftMs = this.#deadlineMs - this.#clock.monotonicMs();
    if (leftMs <= 0) return this.fail(new StoreError("timeout"));
    this.#timer?.cancel();
    this.#timer = this.#clock.schedule(Math.min(RETRY_MS, leftMs), () => {
      if (!this.#isSlow) this.#counts.slow++;
      this.#isSlow = true;
      this.requestReadIndex();
    });
    // A refusal (no leader, leader changed) is not final. The timer or a new leader causes another
    // request.
    this.#raft.readIndex().then(
      (index) => {
        this.#end();
        this.#resolve(index);
      },
      () => {},
    );
  }

  fail(error: Error): void {
    if (!this.#ended) this.#counts.failed++;
    this.#end();
    this.#reject(error);
  }

  #end(): void {
    this.#ended = true;
    this.#timer?.cancel();
  }
}
