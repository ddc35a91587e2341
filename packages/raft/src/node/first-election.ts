/**
 * Starts the first election of a new group at once, because there is no leader to wait for. The
 * first member asks for votes, and asks again until the others can answer.
 */
import type { Timer } from "@sagong/base";
import type { MemberHost } from "./member-host.ts";

/**
 * Milliseconds between attempts: long enough for a connection, and shorter than another member's
 * first election timeout.
 */
const PAUSE_MS = 20;
const ATTEMPTS_MAX = 10;

export class FirstElection {
  readonly #host: MemberHost;
  #attempts = 0;
  #timer: Timer | undefined;

  constructor(host: MemberHost) {
    this.#host = host;
  }

  /** Runs only on the first member, and only until the group's first term has begun. */
  campaign(): void {
    const host = this.#host;
    const { raft } = host.raw;
    const { configuration } = raft;
    const isFirst = configuration.voters.every((voter) => voter >= raft.id);
    const isOver = host.isStopped || raft.term > 0 || raft.leader !== undefined;
    if (!isFirst || !configuration.isVoter(raft.id) || isOver) return;
    if (this.#attempts++ === ATTEMPTS_MAX) return;
    raft.campaign();
    host.wake();
    const retry = (): void => host.guard(() => this.campaign());
    this.#timer = host.dependencies.clock.schedule(PAUSE_MS, retry);
  }

  stop(): void {
    this.#timer?.cancel();
  }
}
