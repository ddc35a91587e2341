/**
 * Decides when a member stops waiting for its leader (§5.2). Counts ticks and has no other state.
 *
 *   started     a short timeout by rank: there may be no leader, and a pre-vote disturbs nobody;
 *               the same as restarted if pre-vote is off or the member must start slowly
 *   restarted   a random timeout of [n, 2n) ticks, as in the Raft paper
 *   suspected   a short timeout by rank: the connection to the leader broke, the leader has
 *               resigned, the votes of a term are split, or a pre-vote asked for a past term
 *
 * A suspicion alone does not depose a leader: one heartbeat ends it, and a majority must share it.
 */
import { randomBelow } from "@sagong/base";
import type { RaftConfig } from "./raft-config.ts";
import type { Configuration } from "./configuration.ts";

/**
 * Extra wait per rank, in ticks. Spaces out the members' pre-votes, so that a live leader's
 * heartbeat can arrive between two of them.
 */
const SHORT_WAIT_TICKS = 2;

type TimerConfig = Pick<
  RaftConfig,
  "nodeId" | "electionTicks" | "startsSlowly" | "preVote" | "random"
>;

interface Group {
  /** The current configuration. */
  readonly configuration: Configuration;
}

export class ElectionTimer {
  readonly #config: TimerConfig;
  readonly #group: Group;
  #elapsed = 0;
  #timeout: number;
  #suspected = false;

  constructor(config: TimerConfig, group: Group) {
    this.#config = config;
    this.#group = group;
    const isSlow = config.startsSlowly || config.preVote === false;
    this.#timeout = isSlow ? this.#randomizedTimeout() : this.#rankedTimeout();
  }

  /** Ticks since the last restart or the last message from the leader. */
  get elapsed(): number {
    return this.#elapsed;
  }

  get isDue(): boolean {
    return this.#elapsed >= this.#timeout;
  }

  /** Whether the leader's lease on our vote is still valid (thesis §6.4). */
  get isInLease(): boolean {
    return !this.#suspected && this.#elapsed < this.#config.electionTicks;
  }

  /** The ticks that may be counted at once. A paused member then still has time to read its heartbeats. */
  get quietTicks(): number {
    if (this.#suspected) return 1;
    return Math.max(1, this.#config.electionTicks - SHORT_WAIT_TICKS - 1 - this.#elapsed);
  }

  tick(): void {
    this.#elapsed++;
  }

  /** Starts a new timeout with a new random length. */
  restart(): void {
    this.#elapsed = 0;
    this.#suspected = false;
    this.#timeout = this.#randomizedTimeout();
  }

  /**
   * Restarts the timeout with the same length. Called when the leader is heard or this member
   * grants its vote.
   */
  resetElapsed(): void {
    if (this.#suspected) this.restart();
    else this.#elapsed = 0;
  }

  /** Shortens the timeout. `reconnectTicks` gives a distant leader the time to connect again. */
  suspectLeader(reconnectTicks = 0): void {
    if (this.#suspected) return;
    this.#suspected = true;
    const shortTimeout = this.#elapsed + reconnectTicks + this.#rankedTimeout();
    this.#timeout = Math.min(this.#timeout, shortTimeout);
  }

  #randomizedTimeout(): number {
    const { electionTicks, random } = this.#config;
    return electionTicks + randomBelow(random, electionTicks);
  }

  #rankedTimeout(): number {
    const { nodeId, electionTicks } = this.#config;
    const { voters } = this.#group.configuration;
    const rank = voters.filter((voter) => voter < nodeId).length;
    return Math.min(SHORT_WAIT_TICKS * (1 + rank), electionTicks);
  }
}
