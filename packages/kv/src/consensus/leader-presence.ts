/**
 * Observes whether there is a leader, for callers that must not wait for one. Streams with
 * `hasleader` end when a member has had no leader for three election timeouts (etcd's
 * monitorLeader).
 */
import type { Clock, Timer } from "@sagong/base";
import type { RaftNode, RaftStatus } from "@sagong/raft";

interface LeaderPresenceOptions {
  readonly raft: Pick<RaftNode, "status" | "onLeaderChange">;
  readonly clock: Clock;
  readonly electionTimeoutMs: number;
  /** Called when a new leader is known, including the first one. */
  readonly onNewLeader: () => void;
}

/**
 * Streams that require a leader are ended after this many election timeouts without one, as in
 * etcd.
 */
const MISSING_ELECTION_TIMEOUTS = 3;

export class LeaderPresenceMonitor {
  readonly #options: LeaderPresenceOptions;
  readonly #listeners = new Set<() => void>();
  readonly #unsubscribe: () => void;
  #leaderId: bigint | undefined;
  #timer: Timer | undefined;

  constructor(options: LeaderPresenceOptions) {
    this.#options = options;
    this.#leaderId = options.raft.status().leaderId;
    this.#unsubscribe = options.raft.onLeaderChange((status) => this.#onLeaderChange(status));
    if (this.#leaderId === undefined) this.#startTimer();
  }

  hasLeader(): boolean {
    return this.#leaderId !== undefined;
  }

  onLeaderMissing(listener: () => void): () => void {
    this.#listeners.add(listener);
    return () => {
      this.#listeners.delete(listener);
    };
  }

  close(): void {
    this.#unsubscribe();
    this.#timer?.cancel();
    this.#listeners.clear();
  }

  #onLeaderChange({ leaderId }: RaftStatus): void {
    if (leaderId === this.#leaderId) return;
    this.#leaderId = leaderId;
    this.#timer?.cancel();
    if (leaderId === undefined) this.#startTimer();
    else this.#options.onNewLeader();
  }

  #startTimer(): void {
    const delayMs = MISSING_ELECTION_TIMEOUTS * this.#options.electionTimeoutMs;
    this.#timer = this.#options.clock.schedule(delayMs, () => {
      for (const listener of this.#listeners) listener();
    });
  }
}
