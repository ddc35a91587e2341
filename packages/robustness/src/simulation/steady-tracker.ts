/**
 * Finds the periods in which the shipped client owes progress: a healthy majority exists, and the
 * client reaches its members. Any other member may be dead, frozen or cut off.
 *
 * Excused: a member that is only slow, because of its disk, its links or a snapshot. Such a member
 * has a leader and answers, so a client stays with it.
 */
import type { SteadyTime } from "../check/client/steady-times.ts";
import type { Cluster } from "../member/cluster.ts";
import type { Machine } from "../member/machine.ts";
import type { MemberHealth } from "./member-health.ts";

const ELECTION_TIMEOUTS = 3;
const STEP_MS = 1_000;
/** Time after which the members have replaced the connections that a fault has broken. */
const SOUND_MS = 2_000;

/** The state of the machines at one moment. */
export interface ClusterLook {
  readonly troubles: string;
  readonly majorities: readonly (readonly Machine[])[];
  /** Whether the space alarm may refuse writes. */
  readonly mayBeFull: boolean;
}

export interface SteadyTrackerOptions {
  readonly cluster: Cluster;
  readonly health: MemberHealth;
  readonly clients: readonly string[];
  /** The time that the conditions add to an answer of these members. */
  readonly delayMsOf: (members: readonly Machine[]) => number;
}

export class SteadyTracker {
  readonly times: SteadyTime[] = [];
  readonly #options: SteadyTrackerOptions;
  /** The troubles of the current period; undefined between periods. */
  #troubles: string | undefined;
  /** The leader of the last period, if that had no trouble. */
  #formerLeader: Machine | undefined;
  #leader: Machine | undefined;
  #removed: readonly Machine[] = [];

  constructor(options: SteadyTrackerOptions) {
    this.#options = options;
  }

  look({ troubles, majorities, mayBeFull }: ClusterLook): void {
    const { cluster, health, clients, delayMsOf } = this.#options;
    const { members, network, world } = cluster;
    const cut = members.filter(({ name }) => clients.some((one) => network.isCut(one, name)));
    const isReached = majorities.some((majority) => !majority.some((one) => cut.includes(one)));
    if (!isReached || mayBeFull || members.some((member) => this.#isSlow(member))) {
      this.#troubles = undefined;
      return;
    }
    // A removed member answers for a while, as if it were cut off.
    const voters = cluster.leader?.raftView()?.configuration.voters;
    if (voters) this.#removed = members.filter(({ nodeId }) => !voters.includes(nodeId));
    const all = troubles + [...cut, ...this.#removed].map(({ name }) => name).join();
    let time = this.times.at(-1);
    if (!time || all !== this.#troubles) {
      const wasSound = time && this.#troubles === "" && time.toMs - time.fromMs > SOUND_MS;
      this.#formerLeader = wasSound ? this.#leader : undefined;
      time = { fromMs: world.nowMs, toMs: world.nowMs, failoverMs: 0, stepMs: 0 };
      this.times.push(time);
    }
    this.#troubles = all;
    time.toMs = world.nowMs;
    time.stepMs = Math.max(time.stepMs, STEP_MS + delayMsOf(members));
    time.failoverMs = ELECTION_TIMEOUTS * health.electionMs + time.stepMs;
    const { leader } = cluster;
    this.#leader = leader;
    if (!leader || !this.#formerLeader || leader === this.#formerLeader) return;
    const followers = majorities.filter((majority) => majority.includes(leader)).flat();
    const isSurvivor = (one: Machine): boolean => one !== this.#formerLeader && !cut.includes(one);
    time.survivors = followers.filter(isSurvivor).map(({ name }) => name);
  }

  #isSlow(member: Machine): boolean {
    const { cluster, health } = this.#options;
    if (!member.isRunning) return false;
    if (member.waitsForSlowJob) return true;
    if (member.disk.faults.activeFaults(cluster.world.nowMs).length > 0) return true;
    return cluster.members.some((other) => health.linkQualityOf(member, other) === "poor");
  }
}
