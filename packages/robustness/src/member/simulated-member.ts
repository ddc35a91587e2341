/**
 * A member of a simulated cluster, as faults, clients and checks see it: a machine with a disk, a
 * clock and connections, on which the member's process runs, dies and is started again.
 */
import type { RaftStatus, RaftView } from "@sagong/raft";
import type { Channel } from "@sagong/rpc";
import type { SimulatedDisk } from "../disk/simulated-disk.ts";
import type { SimulatedNetwork } from "../network/simulated-network.ts";
import type { World } from "../world/world.ts";
import type { MemberClock } from "./member-clock.ts";

/** Flags that faults may change between two starts. Default: etcd's values. */
export interface MemberFlags {
  readonly heartbeatIntervalMs?: number;
  readonly electionTimeoutMs?: number;
  readonly leaderPriority?: number;
  readonly snapshotCount?: number;
  readonly snapshotCatchUpEntries?: number;
  /** A negative value means no limit. */
  readonly quotaBackendBytes?: number;
  readonly maxRequestBytes?: number;
  readonly maxTxnOps?: number;
  readonly watchProgressNotifyIntervalMs?: number;
}

/** `process`: kill -9; the kernel's cache survives. `power`: unsynced data may be lost or torn. */
export type Loss = "process" | "power";

export interface AppliedDigest {
  readonly index: number;
  /** A digest of all stored versions (bytes and revisions), of leases with their keys, and of the members. */
  readonly digest: string;
}

export interface SimulatedMember {
  /** The value of `--name`. Also the name of the lane in the trace, and of the node in the network. */
  readonly name: string;
  readonly nodeId: bigint;
  readonly disk: SimulatedDisk;
  readonly clock: MemberClock;
  /** Whether the process exists. It may be paused or not ready yet. */
  readonly isRunning: boolean;
  readonly isPaused: boolean;
  /** The reason why the member refused to start or has stopped itself. */
  readonly failure: unknown;
  /** Flags for the next start. */
  flags: MemberFlags;
  /** The original flags of the member. */
  readonly ownFlags: MemberFlags;
  /**
   * The cluster state for the next start. With `existing`, a member without data fetches the data
   * from its peers.
   */
  initialClusterState: "new" | "existing";
  /**
   * Starts from the member's disk, like the daemon. Resolves when the member serves, or at once if
   * it is running. Rejects if it refuses to start (damaged data, …); `failure` then contains the
   * reason.
   */
  start(): Promise<void>;
  /**
   * Kills the process at once. If no process is running, `power` still affects the disk, and
   * `process` does nothing.
   */
  kill(loss: Loss): void;
  /** SIGTERM: hands over leadership and finishes running calls. The process is killed if this takes too long. */
  stop(): Promise<void>;
  /** SIGSTOP now, and SIGCONT after `ms` of true time. Another call can only extend the pause. */
  pause(ms: number): void;
  /**
   * Whether nobody reads the member's log. The process then blocks at its next log line until
   * reading resumes.
   */
  isLogBlocked: boolean;
  /**
   * A client's connection to the member over the network. Like every channel, it survives a restart
   * of the member.
   */
  channel(client: string): Channel;
  /** Raft's live state, for invariant checks. The object stays the same while a process runs. */
  raftView(): RaftView | undefined;
  /** Undefined if the member is not running. */
  raftStatus(): RaftStatus | undefined;
  /** Undefined if the member is not running, or while a snapshot replaces its state. */
  appliedDigest(): AppliedDigest | undefined;
}

export interface SimulatedCluster {
  readonly world: World;
  readonly members: readonly SimulatedMember[];
  readonly network: SimulatedNetwork;
}
