/** The options and dependencies of a member. */
import type { Clock, Logger, Random } from "@sagong/base";
import { RAFT_DEFAULTS, type RaftConfig } from "../core/raft-config.ts";
import type { IdleFollowerLimits } from "../core/idle-follower.ts";
import type { LogPosition, NodeId } from "../core/types.ts";
import type { LogStorage } from "../storage/log-storage.ts";
import type { Transport } from "../transport/transport.ts";
import type { StateMachine } from "./state-machine.ts";

export interface RaftNodeOptions {
  readonly nodeId: NodeId;
  /** Milliseconds per tick, which is also the time between heartbeats. */
  readonly heartbeatMs: number;
  readonly electionMs: number;
  /** Whether the first election timeout after a start has the full length. Default: a short one. */
  readonly startsSlowly?: boolean | undefined;
  /** Whether the member uses pre-vote. Default: true. */
  readonly preVote?: boolean | undefined;
  /** Number of applied entries between two compactions of the log. An entry is a batch of proposals. */
  readonly snapshotCount: number;
  /** Number of entries kept after a compaction, for followers that are slightly behind. */
  readonly catchUpEntries: number;
  /**
   * Byte limits that correspond to `snapshotCount` and `catchUpEntries`. Whichever limit is reached
   * first applies. Defaults: `SNAPSHOT_BYTES` and `CATCH_UP_BYTES`.
   */
  readonly snapshotBytes?: number;
  readonly catchUpBytes?: number;
  /** Default: `RAFT_DEFAULTS.idleFollowers`. */
  readonly idleFollowers?: IdleFollowerLimits;
  /** Default: `EARLY_COMMIT_WRITES`. */
  readonly earlyCommitWrites?: number | undefined;
  /** Set if this member once rejoined without its disk (core/rejoin-after-disk-loss.ts). */
  readonly rejoinPoint?: LogPosition | undefined;
  /** If true, the member neither receives nor sends messages before `admit` is called. */
  readonly awaitsAdmission?: boolean;
}

/**
 * A follower may miss about 50,000 small puts without needing a snapshot. For comparison, etcd keeps
 * 5,000 entries.
 */
export const CATCH_UP_BYTES = 16_777_216;
/** The log is kept in memory, and grows by this much between two compactions. */
export const SNAPSHOT_BYTES = 4_194_304;

/**
 * A follower asks for early commits if a round trip takes longer than this many writes of its log.
 * They save it a round trip, but reads at other members may wait for one of its writes.
 */
export const EARLY_COMMIT_WRITES = 2;

/** Receives events for metrics. Its methods must not throw. */
export interface RaftObserver {
  /**
   * Called when the leader sends `count` heartbeats late, more than two intervals after the
   * previous heartbeats.
   */
  heartbeatsLate(count: number): void;
  /** Returns the function to call when the transfer has ended. */
  snapshotBegan(direction: "send" | "receive", peer: NodeId): (isSuccess: boolean) => void;
}

export interface RaftNodeDependencies {
  readonly observer?: RaftObserver;
  readonly clock: Clock;
  readonly random: Random;
  readonly logger: Logger;
  readonly storage: LogStorage;
  readonly transport: Transport;
  readonly stateMachine: StateMachine;
  /**
   * Approximate size of a state snapshot. If the snapshot is small, old entries are dropped from
   * the log. By default, entries are never dropped because of their age.
   */
  readonly snapshotBytes?: () => number;
  /**
   * Milliseconds since the state machine began its current disk write or read. Default: 0, which
   * means that none is in progress.
   */
  readonly stateWriteMs?: () => number;
  /** Whether the state machine's unwritten data has reached its limit in memory. Default: false. */
  readonly isStateBackedUp?: () => boolean;
  /**
   * Whether no client uses this member. If so, a busy leader may delay its appends, and the member
   * applies entries a little later. Default: false.
   */
  readonly isIdle?: () => boolean;
  /** Whether a member was removed from the group. Default: no member was ever removed. */
  readonly isRemoved?: (id: NodeId) => boolean;
  /**
   * Whether a majority of the other members know that a member was removed, so that the removed
   * member may stop. Default: false.
   */
  readonly mayLeave?: (id: NodeId) => boolean;
  /** Runs a callback in the next turn of the event loop: setImmediate, or a simulation's equivalent. */
  readonly defer: (callback: () => void) => void;
  /**
   * Runs a callback after the current operation, before the event loop turns: process.nextTick, if
   * there is a `process`. Messages sent by the callback still leave in this turn. Default: `defer`.
   */
  readonly afterCurrent?: (callback: () => void) => void;
}

export function raftConfig(
  {
    nodeId,
    heartbeatMs,
    electionMs,
    startsSlowly,
    preVote,
    idleFollowers = RAFT_DEFAULTS.idleFollowers,
  }: RaftNodeOptions,
  random: Random,
): RaftConfig {
  const electionTicks = Math.max(2, Math.round(electionMs / heartbeatMs));
  return { ...RAFT_DEFAULTS, nodeId, electionTicks, startsSlowly, preVote, idleFollowers, random };
}
