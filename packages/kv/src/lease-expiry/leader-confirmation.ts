/**
 * Tells a leader whether it may answer renewals from its own state. A round of heartbeats for each
 * renewal would be slow, so one round counts for `CONFIRMED_MS`. If a leader was paused or cut off,
 * its confirmation expires, and it must reach a majority again.
 *
 * C1 the time counts from before the round. No later leader existed at that moment.
 * C2 a new leader adds at least this time to every lease (lease-expiry.ts). So a lease does not end
 *    before the time that its former leader has promised.
 * C3 after a change of leader, a member waits for this time before it reports a lease as gone. So
 *    the former leader does not renew that lease afterwards.
 */
import { type Clock, delay } from "@sagong/base";
import type { RaftNode } from "@sagong/raft";
import type { LinearizableReads } from "../consensus/linearizable-reads.ts";

/**
 * Time for which a majority's confirmation is valid. It is not configurable, because all members
 * must use the same value.
 */
const CONFIRMED_MS = 100;
/** `CONFIRMED_MS` plus a margin in case another member's clock runs slower. */
export const FORMER_LEADER_MS: number = 1.25 * CONFIRMED_MS;

interface LeaderConfirmationOptions {
  readonly raft: Pick<RaftNode, "onLeaderChange">;
  readonly reads: Pick<LinearizableReads, "wait">;
  readonly clock: Clock;
}

export class LeaderConfirmation {
  readonly #options: LeaderConfirmationOptions;
  readonly #unsubscribe: () => void;
  #confirmedMs = Number.NEGATIVE_INFINITY;
  /**
   * The time of the confirmation by the wall clock. The monotonic clock stops while a machine is
   * suspended.
   */
  #confirmedWallMs = Number.NEGATIVE_INFINITY;
  #isRefreshing = false;
  #leaderChangedMs = Number.NEGATIVE_INFINITY;

  constructor(options: LeaderConfirmationOptions) {
    this.#options = options;
    this.#unsubscribe = options.raft.onLeaderChange(({ term }) => {
      // The leader of the first term has no predecessor.
      if (term > 1) this.#leaderChangedMs = options.clock.monotonicMs();
    });
  }

  /**
   * Returns true if a majority has confirmed this leader recently. Begins the next round early, so
   * that a steady flow of renewals never waits.
   */
  checkCurrent(nowMs: number): boolean {
    const { clock } = this.#options;
    const ageMs = Math.max(nowMs - this.#confirmedMs, clock.wallMs() - this.#confirmedWallMs);
    if (ageMs >= CONFIRMED_MS) return false;
    if (ageMs >= CONFIRMED_MS / 2 && !this.#isRefreshing) void this.#refresh();
    return true;
  }

  /** Waits for a linearizable read. The caller must check that this member still leads. */
  async confirm(isUnaffected?: () => boolean): Promise<void> {
    const { reads, clock } = this.#options;
    const [beganMs, beganWallMs] = [clock.monotonicMs(), clock.wallMs()];
    await reads.wait(isUnaffected);
    if (beganMs < this.#confirmedMs) return;
    this.#confirmedMs = beganMs;
    this.#confirmedWallMs = beganWallMs;
  }

  /** Resolves when no former leader answers renewals any more (C3). Usually that is at once. */
  async waitOutFormerLeader(signal: AbortSignal): Promise<void> {
    const { clock } = this.#options;
    const leftMs = this.#leaderChangedMs + FORMER_LEADER_MS - clock.monotonicMs();
    if (leftMs > 0) await delay(clock, leftMs, signal);
  }

  close(): void {
    this.#unsubscribe();
  }

  /** Never rejects. */
  async #refresh(): Promise<void> {
    this.#isRefreshing = true;
    // After a failure, the next renewal waits for its own round and receives that round's error.
    await this.confirm().catch(() => {});
    this.#isRefreshing = false;
  }
}
