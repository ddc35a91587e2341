/**
 * Decides when a leader resigns because others can do its work better. Heartbeats need no disk, so
 * without these rules a leader would stay in office while it commits or applies nothing.
 *
 * A timeout alone would depose every leader of a group whose disks are all slow. So each rule about
 * disks also asks for a sign that another leader would do better.
 *
 *   no-majority        no majority has answered for an election timeout (thesis §6.2)
 *   log-stalled        one write of the log has taken an election timeout, and a voter has
 *                      finished several writes in that time
 *   state-stalled      one write of the state machine has taken several election timeouts, and the
 *                      other members have a majority with working disks
 *   followers-stalled  the leader reaches no majority with working disks, but the others may have
 *                      one with the members that it does not reach
 */
import { isLogStalled, isStalled, isStateStalled } from "./disk-waits.ts";
import type { Progress } from "./progress.ts";
import type { Leader } from "./replication.ts";
import type { LogIndex, NodeId } from "./types.ts";

export type ResignReason = "no-majority" | "log-stalled" | "state-stalled" | "followers-stalled";

/** A follower that finishes this many writes during one write of the leader has a better disk. */
const FASTER_WRITES = 5;
/**
 * Minimum time between two resignations that rely on silent members to take over. Those members may
 * be down.
 */
const GUESS_ELECTION_TIMEOUTS = 60;

export class ResignationMonitor {
  readonly #leader: Leader;
  readonly #followers: ReadonlyMap<NodeId, Progress>;
  /**
   * For each voter, counts the ticks in which the voter confirmed new entries while the leader's
   * current log write was pending.
   */
  readonly #writes = new Map<NodeId, { readonly match: LogIndex; readonly count: number }>();
  #logTicks = 0;
  /** Remaining ticks as leader before the rule `followers-stalled` may apply again. */
  #guessPauseTicks = 0;

  constructor(leader: Leader, followers: ReadonlyMap<NodeId, Progress>) {
    this.#leader = leader;
    this.#followers = followers;
  }

  begin(): void {
    this.#writes.clear();
  }

  /** Called once per tick. Returns a reason if the leader must resign now. */
  tick(): ResignReason | undefined {
    this.#countWrites();
    if (this.#guessPauseTicks > 0) this.#guessPauseTicks--;
    const { id, configuration, diskWaits, config } = this.#leader;
    const { electionTicks } = config;
    if (!configuration.hasMajority((voter) => voter === id || this.#isResponsive(voter))) {
      return "no-majority";
    }
    if (isLogStalled(diskWaits, electionTicks) && this.#hasFasterVoter()) return "log-stalled";
    if (
      isStateStalled(diskWaits, electionTicks) &&
      configuration.hasMajority((voter) => this.#isHealthy(voter))
    ) {
      return "state-stalled";
    }
    if (this.#guessPauseTicks > 0 || !this.#lacksHealthyQuorum()) return undefined;
    this.#guessPauseTicks = GUESS_ELECTION_TIMEOUTS * electionTicks;
    return "followers-stalled";
  }

  /**
   * Whether the leader should append an empty entry as a probe, so that a voter can show that its
   * disk is faster. A stalled write of empty entries triggers no further probes. Otherwise slow
   * disks would never become idle.
   */
  get needsProbe(): boolean {
    const { log, diskWaits, config, configuration } = this.#leader;
    if (!isLogStalled(diskWaits, config.electionTicks)) return false;
    if (log.bytesIn(log.stable, log.lastIndex) === 0) return false;
    return configuration.voters.some((id) => this.#followers.get(id)?.match === log.lastIndex);
  }

  #countWrites(): void {
    const { diskWaits, configuration } = this.#leader;
    if (diskWaits.logTicks <= this.#logTicks) this.#writes.clear();
    this.#logTicks = diskWaits.logTicks;
    if (this.#logTicks === 0) return;
    for (const [id, { match }] of this.#followers) {
      if (!configuration.isVoter(id)) continue;
      const before = this.#writes.get(id) ?? { match, count: 0 };
      this.#writes.set(id, { match, count: before.count + (match > before.match ? 1 : 0) });
    }
  }

  #hasFasterVoter(): boolean {
    return [...this.#writes.values()].some(({ count }) => count >= FASTER_WRITES);
  }

  #lacksHealthyQuorum(): boolean {
    const { id, configuration, diskWaits, config } = this.#leader;
    const isWorking = !isStalled(diskWaits, config.electionTicks);
    const mayWork = (voter: NodeId): boolean =>
      this.#isHealthy(voter) || !this.#isResponsive(voter);
    return (
      isWorking &&
      !configuration.hasMajority((voter) => voter === id || this.#isHealthy(voter)) &&
      configuration.hasMajority((voter) => voter !== id && mayWork(voter))
    );
  }

  /** Whether a follower has answered within an election timeout. */
  #isResponsive(id: NodeId): boolean {
    const silentTicks = this.#followers.get(id)?.silentTicks ?? Infinity;
    return silentTicks < this.#leader.config.electionTicks;
  }

  /** Whether a follower answers and reports no stalled disk. */
  #isHealthy(id: NodeId): boolean {
    return this.#isResponsive(id) && this.#followers.get(id)?.isStalled === false;
  }
}
