/** Definition of a fault, and the parameters that it gets. */
import type { Random } from "@sagong/base";
import type { ChaosCluster } from "../cluster.ts";
import type { TrafficSurges } from "@sagong/robustness";
import type { ChaosMember } from "../member.ts";

/** One fault of the fault matrix, for real processes. */
export interface ChaosFault {
  readonly group: FaultGroup;
  readonly name: string;
  /** Minimum number of members; 5 if the fault has no effect on fewer. */
  readonly membersMin?: number;
  /** Whether members must run in memory cgroups, which not every machine supports. */
  readonly needsMemoryLimits?: boolean;
  /**
   * Whether the fault must strike alone. Combined with another fault, it could make even a correct
   * store lose acknowledged data.
   */
  readonly isAlone?: boolean;
  /**
   * Timeout for all members to make progress after the fault is healed. Set it only if it is longer
   * than usual.
   */
  readonly progressLimitMs?: number;
  /**
   * Whether the fault is one that no store can survive. Such a fault shows that a run detects
   * violations, and runs only if selected by name.
   */
  readonly isFatal?: boolean;
  /** Whether the fault sends requests that etcd's model lacks, or too many at once for its search. */
  readonly isBeyondEtcdValidator?: boolean;
  /**
   * Runs the fault from its beginning to its end. Anything that it leaves broken (stopped
   * processes, cut links) is healed directly afterwards.
   */
  strike(scene: FaultContext): Promise<void>;
}

/** Groups of the fault matrix that apply to real processes, and the faults that measure progress. */
export type FaultGroup =
  | "process"
  | "network"
  | "clock"
  | "disk-errors"
  | "disk-lies"
  | "storage-work"
  | "progress"
  | "service"
  | "versions";

export interface FaultContext {
  readonly cluster: ChaosCluster;
  readonly clients: TrafficSurges;
  readonly random: Random;
  /** Waits for a random time between both limits. Ends earlier if the run is interrupted. */
  readonly hold: (leastMs: number, mostMs: number) => Promise<void>;
  /** Resolves when every member has acknowledged a new write. Rejects after a timeout. */
  readonly everyMemberWrites: () => Promise<void>;
  /**
   * Resolves when all other members have acknowledged writes for a while. An outage above the run's
   * limit is a violation.
   */
  readonly othersWrite: (struck: ChaosMember) => Promise<void>;
  /** Adds a line to the run's trace. */
  readonly note: (text: string, member?: ChaosMember) => void;
}

export function faultName({ group, name }: ChaosFault): string {
  return `${group}/${name}`;
}
