/** The core's settings, with their units, defaults and limits. */
import type { Random } from "@sagong/base";
import type { IdleFollowerLimits } from "./idle-follower.ts";
import type { NodeId } from "./types.ts";

export interface RaftConfig {
  readonly nodeId: NodeId;
  /** Ticks without a leader before a member campaigns. Each timeout is drawn from [n, 2n) (§5.2). */
  readonly electionTicks: number;
  /** Whether the first election timeout has the full length. Default: a short one. */
  readonly startsSlowly?: boolean | undefined;
  /** Whether a member asks if it could win before it starts an election (pre-vote, thesis §9.6). Default: true. */
  readonly preVote?: boolean | undefined;
  /** Ticks between heartbeats. Must be far below electionTicks (§5.6). */
  readonly heartbeatTicks: number;
  /** Maximum bytes of entries in one append message. A single entry may be larger. */
  readonly maxAppendBytes: number;
  /** Maximum number of unacknowledged append messages per follower. */
  readonly maxInflightMessages: number;
  /**
   * Maximum bytes of unacknowledged entries per follower. This also limits how far a follower's
   * disk can lag behind.
   */
  readonly maxInflightBytes: number;
  /** Maximum bytes of uncommitted entries. Above this limit proposals are refused. */
  readonly maxUncommittedBytes: number;
  /** Limits within which the leader may delay appends to followers that no majority needs. */
  readonly idleFollowers: IdleFollowerLimits;
  readonly random: Random;
}

/** etcd's defaults: 1 MiB per message, 512 messages in flight. The limits in bytes are our own; etcd has none. */
export const RAFT_DEFAULTS: Omit<RaftConfig, "nodeId" | "random"> = {
  electionTicks: 10,
  heartbeatTicks: 1,
  maxAppendBytes: 1_048_576,
  maxInflightMessages: 512,
  maxInflightBytes: 8_388_608,
  maxUncommittedBytes: 67_108_864,
  // The limits mean 100 appends per second (with a heartbeat every 100 ms), and three quarters of
  // the maximum message size.
  idleFollowers: { appendsATick: 10, heldMs: 25, heldEntriesMax: 64, heldBytesMax: 786_432 },
};

/** Throws `RangeError` naming the option, its value and what was expected. */
export function validateConfig(config: RaftConfig): void {
  const { nodeId, electionTicks, heartbeatTicks } = config;
  if (nodeId === 0n) throw new RangeError("Cannot use node id 0: expected a non-zero id");
  if (heartbeatTicks < 1 || electionTicks <= heartbeatTicks) {
    throw new RangeError(
      `Cannot use electionTicks ${electionTicks} with heartbeatTicks ${heartbeatTicks}: expected more election than heartbeat ticks, and at least 1`,
    );
  }
}
