/**
 * Checks that a member catches up at the speed of its link. The time counts while the member knows
 * its leader, and neither they nor their link have a fault. The member must then apply all that the
 * leader had committed at the start, from the log or from a snapshot.
 */
import type { RaftView } from "@sagong/raft";
import type { Violation } from "../history/history.ts";
import type { Cluster } from "../member/cluster.ts";
import type { Machine } from "../member/machine.ts";
import type { Conditions } from "../traffic/conditions.ts";
import { transferMs, writeMs } from "./condition-delays.ts";
import type { MemberHealth } from "./member-health.ts";

const LOOK_MS = 100;
/** A transfer may take this many times its share of the link. */
const TRANSFER_FACTOR = 1.5;
/** Time to connect again, to find the end of the member's log, and to verify a snapshot. */
const SETUP = { ms: 2_000, roundTrips: 8, syncs: 20 } as const;

interface CatchUpCheckerOptions {
  readonly cluster: Cluster;
  readonly health: MemberHealth;
  readonly conditions: Conditions;
  readonly onViolation: (violation: Violation) => void;
}

interface Goal {
  readonly term: number;
  readonly index: number;
  readonly bytes: number;
  readonly sinceMs: number;
}

export class CatchUpChecker {
  readonly #options: CatchUpCheckerOptions;
  readonly #goals = new Map<Machine, Goal>();

  constructor(options: CatchUpCheckerOptions) {
    this.#options = options;
  }

  start(): void {
    const { world, members, leader } = this.#options.cluster;
    for (const member of members) {
      const goal = leader && leader !== member ? this.#goalOf(member, leader) : undefined;
      if (goal) this.#goals.set(member, goal);
      else this.#goals.delete(member);
      if (goal && !this.#isInTime(member, goal)) return;
    }
    world.after(LOOK_MS, () => this.start());
  }

  /** The time that the link needs for what the member lacked when it began to catch up. */
  transferMsOf(member: Machine): number {
    const { conditions, cluster } = this.#options;
    const bytes = this.#goals.get(member)?.bytes ?? 0;
    return TRANSFER_FACTOR * transferMs(conditions, bytes, cluster.members.length - 1);
  }

  #goalOf(member: Machine, leader: Machine): Goal | undefined {
    const status = member.raftStatus();
    const view = leader.raftView();
    if (!view || status?.leaderId !== leader.nodeId || !this.#isUndisturbed(member, leader)) {
      return undefined;
    }
    const { term, log } = view;
    const goal = this.#goals.get(member);
    // The link has done its part. A request that reads many blocks takes the time of the disk.
    if (member.isApplying && status.commitIndex >= (goal?.index ?? log.committed)) return undefined;
    if (goal?.term === term && status.appliedIndex < goal.index) return goal;
    if (status.appliedIndex >= log.committed) return undefined;
    const snapshotBytes = status.commitIndex < log.snapshot.index ? leader.storedBytes : 0;
    const bytes = snapshotBytes + bytesAfter(status.commitIndex, view);
    return { term, index: log.committed, bytes, sinceMs: this.#options.cluster.world.nowMs };
  }

  #isUndisturbed(member: Machine, leader: Machine): boolean {
    const { health } = this.#options;
    const faults = [...health.activeFaultsOf(member), ...health.activeFaultsOf(leader)];
    const isLinked = health.linkQualityOf(member, leader) === "good";
    return faults.length === 0 && isLinked && !member.waitsForSlowJob;
  }

  #isInTime(member: Machine, { index, bytes, sinceMs }: Goal): boolean {
    const { conditions, cluster, onViolation } = this.#options;
    const { roundTripMs, syncMs } = conditions;
    const setupMs = SETUP.ms + SETUP.roundTrips * roundTripMs + SETUP.syncs * syncMs;
    const othersMs = writeMs(conditions, cluster.members.length - 1);
    const limitMs = Math.round(setupMs + othersMs + this.transferMsOf(member));
    const atMs = cluster.world.nowMs;
    if (atMs - sinceMs <= limitMs) return true;
    const text =
      `${member.name} lacked ${bytes} bytes up to index ${index}, and is at index ` +
      `${member.raftStatus()?.appliedIndex} after ${limitMs} ms without a fault`;
    onViolation({ guarantee: "catch-up-at-link-speed", text, atMs });
    return false;
  }
}

/** The size of the entries that the log still has after `index`. */
function bytesAfter(index: number, { log }: RaftView): number {
  let bytes = 0;
  for (let at = Math.max(index, log.snapshot.index) + 1; at <= log.lastIndex; at++) {
    bytes += log.entryAt(at)?.data.length ?? 0;
  }
  return bytes;
}
