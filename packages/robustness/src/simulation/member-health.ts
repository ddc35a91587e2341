/**
 * Judges the health of members from the simulated machines, never from the store's answers. A
 * healthy majority consists of trouble-free voters that all have good links to each other in both
 * directions.
 */
import { STORE_DEFAULTS } from "@sagong/kv";
import { majorityOf } from "@sagong/raft";
import type { Cluster } from "../member/cluster.ts";
import type { Machine } from "../member/machine.ts";

export class MemberHealth {
  readonly #cluster: Cluster;
  readonly #isDamaged: (member: Machine) => boolean;

  constructor(cluster: Cluster, isDamaged: (member: Machine) => boolean) {
    this.#cluster = cluster;
    this.#isDamaged = isDamaged;
  }

  /** Everything that is wrong with the member's process and disk. */
  activeFaultsOf(member: Machine): string[] {
    const troubles = member.disk.faults.activeFaults(this.#cluster.world.nowMs);
    if (!member.takesPart) troubles.push("does not take part");
    if (member.isPaused) troubles.push("is paused");
    if (this.#isDamaged(member)) troubles.push("has damaged data");
    return troubles;
  }

  /** The worse of the two directions between two members. */
  linkQualityOf(a: Machine, b: Machine): "good" | "poor" | "cut" {
    const { network } = this.#cluster;
    if (network.isCut(a.name, b.name) || network.isCut(b.name, a.name)) return "cut";
    return network.isSlowOrLossy(a.name, b.name) || network.isSlowOrLossy(b.name, a.name)
      ? "poor"
      : "good";
  }

  /**
   * All healthy majorities of the smallest size. The voter list comes from the member that has
   * applied the most entries.
   */
  majorities(): (readonly Machine[])[] {
    const { members } = this.#cluster;
    const views = members.flatMap((member) => member.raftView() ?? []);
    const [newest] = views.toSorted((a, b) => b.log.applied - a.log.applied);
    const voters = newest?.configuration.voters ?? [];
    const healthy = members.filter(
      (member) => voters.includes(member.nodeId) && this.activeFaultsOf(member).length === 0,
    );
    let groups: Machine[][] = [[]];
    for (const member of healthy) {
      const open = groups.filter((group) =>
        group.every((other) => this.linkQualityOf(member, other) === "good"),
      );
      groups = [...groups, ...open.map((group) => [...group, member])];
    }
    return groups.filter(({ length }) => length === majorityOf(voters.length));
  }

  /** The longest election timeout with which a member runs. */
  get electionMs(): number {
    const timeouts = this.#cluster.members.map(
      ({ runningFlags }) => runningFlags.electionTimeoutMs ?? STORE_DEFAULTS.electionTimeoutMs,
    );
    return Math.max(...timeouts);
  }
}
