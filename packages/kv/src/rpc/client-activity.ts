/**
 * Tracks whether clients use this member. A leader may send entries late to an unused member
 * (raft/core/idle-follower.ts), because nobody would notice that its watches and serializable reads lag
 * behind.
 */
import type { Clock } from "@sagong/base";
import type { WatchSession } from "./watch-session.ts";

/** Time for which a member counts as active after a call, in milliseconds. */
const EXPECTED_MS = 1_000;

export class ClientActivity {
  /** The open watch sessions. */
  readonly watchSessions: Set<WatchSession> = new Set();
  readonly #clock: Clock;
  #calledMs = Number.NEGATIVE_INFINITY;

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  /** Records a call of any kind. `nowMs` comes from a monotonic clock. */
  recordCall(nowMs: number): void {
    this.#calledMs = nowMs;
  }

  get isIdle(): boolean {
    return (
      this.watchSessions.size === 0 && this.#clock.monotonicMs() - this.#calledMs > EXPECTED_MS
    );
  }
}
