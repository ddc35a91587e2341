/**
 * Decides when a member that has started may answer from its own state: serializable reads,
 * watches, hashes and snapshots. After a crash, the database lacks the last entries that the member
 * had applied, and the log does not say which entries are committed. A new member has no state yet.
 *
 * U1 a member has caught up after its first linearizable read. Its state then includes everything
 *    that any member had served before this member started.
 * U2 a member that finds no leader has also caught up if it has taken part before and has applied
 *    its whole log. It cannot have answered anything newer. So the data of a cluster without a
 *    majority can still be read, which etcd does not allow after a restart.
 */
import type { Clock, Logger, Timer } from "@sagong/base";
import type { LogIndex, RaftNode, RaftView } from "@sagong/raft";
import { StoreError } from "../errors/store-error.ts";
import type { AppliedWaiters } from "./applied-waiters.ts";
import type { LinearizableReads } from "./linearizable-reads.ts";

interface StartupGateOptions {
  readonly raft: Pick<RaftNode, "status" | "onLeaderChange">;
  readonly reads: Pick<LinearizableReads, "wait">;
  readonly applied: Pick<AppliedWaiters, "appliedIndex">;
  /** The last entry that this member may have applied before it started. */
  readonly formerIndex: LogIndex;
  /** Whether the applied state shows that this member has taken part. */
  readonly hasServed: () => boolean;
  readonly clock: Clock;
  readonly logger: Logger;
  readonly electionTimeoutMs: number;
  /** Time after which a waiting call is refused. */
  readonly timeoutMs: number;
}

interface Waiter {
  readonly resolve: () => void;
  readonly reject: (error: Error) => void;
  readonly timer: Timer;
}

/** Number of election timeouts that a member waits for a leader before U2 applies. */
const ALONE_ELECTION_TIMEOUTS = 2;
/** Maximum number of waiting calls. Further calls fail with "too many requests". */
const WAITERS_MAX = 100_000;

export class StartupGate {
  readonly #ended = Promise.withResolvers<void>();
  /** Resolves when the member has caught up or is closed. It has no timeout, unlike `wait`. */
  readonly ended: Promise<void> = this.#ended.promise;
  readonly #options: StartupGateOptions;
  readonly #waiters = new Set<Waiter>();
  readonly #unsubscribe: () => void;
  #timer: Timer;
  #phase: "behind" | "open" | "closed" = "behind";
  #isReading = false;
  #hasWarned = false;

  constructor(options: StartupGateOptions) {
    this.#options = options;
    this.#unsubscribe = options.raft.onLeaderChange(() => void this.#catchUpByRead());
    this.#timer = this.#scheduleCheck();
    void this.#catchUpByRead();
  }

  get isOpen(): boolean {
    return this.#phase === "open";
  }

  /** Resolves when the member has caught up. Rejects with `StoreError` if that takes too long. */
  wait(): Promise<void> {
    if (this.#phase === "open") return Promise.resolve();
    if (this.#phase === "closed") return Promise.reject(new StoreError("stopped"));
    if (this.#waiters.size >= WAITERS_MAX) return Promise.reject(new StoreError("tooManyRequests"));
    const { clock, timeoutMs } = this.#options;
    return new Promise((resolve, reject) => {
      const timer = clock.schedule(timeoutMs, () => {
        this.#waiters.delete(waiter);
        reject(new StoreError(this.#hasLeader ? "timeout" : "noLeader"));
      });
      const waiter = { resolve, reject, timer };
      this.#waiters.add(waiter);
    });
  }

  /** Makes waiting calls fail with "server stopped". */
  close(): void {
    this.#end("closed");
  }

  get #hasLeader(): boolean {
    return this.#options.raft.status().leaderId !== undefined;
  }

  /** Tries to catch up by a linearizable read (U1). Never rejects. */
  async #catchUpByRead(): Promise<void> {
    if (this.#isReading || !this.#hasLeader) return;
    this.#isReading = true;
    try {
      await this.#options.reads.wait();
      this.#end("open");
    } catch {
      this.#isReading = false; // The next check or the next leader tries again.
    }
  }

  #scheduleCheck(): Timer {
    const { clock, electionTimeoutMs } = this.#options;
    return clock.schedule(ALONE_ELECTION_TIMEOUTS * electionTimeoutMs, () => {
      this.#timer = this.#scheduleCheck();
      if (this.#hasLeader) void this.#catchUpByRead();
      else this.#checkWithoutLeader();
    });
  }

  /** Checks whether the member has caught up without a leader (U2). */
  #checkWithoutLeader(): void {
    const { applied, formerIndex, hasServed, logger } = this.#options;
    const { appliedIndex } = applied;
    if (appliedIndex >= formerIndex && hasServed()) return this.#end("open");
    if (this.#hasWarned) return;
    this.#hasWarned = true;
    logger.warn("this member serves no keys until it finds a leader: its data may be incomplete", {
      appliedIndex,
      lastIndex: formerIndex,
    });
  }

  #end(phase: "open" | "closed"): void {
    if (this.#phase !== "behind") return;
    this.#phase = phase;
    this.#unsubscribe();
    this.#timer.cancel();
    for (const { resolve, reject, timer } of this.#waiters) {
      timer.cancel();
      if (phase === "open") resolve();
      else reject(new StoreError("stopped"));
    }
    this.#waiters.clear();
    this.#ended.resolve();
  }
}

/**
 * Returns the last entry up to `lastIndex` that can change the state. Skips the empty entries that
 * leaders append at the start of a term.
 */
export function lastEntryWithData(
  log: RaftView["log"],
  lastIndex: LogIndex = log.lastIndex,
): LogIndex {
  let index = lastIndex;
  while (log.entryAt(index)?.data.length === 0) index--;
  return index;
}
