/** A cluster of members on simulated machines, in one network of one world. */
import type { StoreLimits } from "@sagong/kv/parts";
import type { LogStorage } from "@sagong/raft";
import { MOSTLY_IN_FILES } from "../disk/block-places.js";
import { SimulatedDisk } from "../disk/simulated-disk.js";
import { Network } from "../network/network.js";
import type { SimulatedWorld } from "../world/simulated-world.js";
import { Machine } from "./machine.js";
import type { MemberFlags, SimulatedCluster } from "./simulated-member.js";

export interface ClusterOptions {
  readonly world: SimulatedWorld;
  /** Number of members. */
  readonly members: number;
  readonly flags?: MemberFlags;
  /** Replaces some of the random limits. */
  readonly storeLimits?: Partial<StoreLimits>;
  /** Smaller blocks are stored in LevelDB, and larger ones in files. */
  readonly blockBytesMin?: number;
  /** Whether leaders delay appends to idle followers as real members do. Default: by chance. */
  readonly hasDefaultDelays?: boolean;
  /** Wraps each member's log storage, to observe it. */
  readonly aroundLog?: (log: LogStorage, nodeId: bigint) => LogStorage;
}

/**
 * The buffer is small, so a short run fills it many times. Recovery after a crash then finds both
 * tables and LevelDB's log.
 */
const DATABASE_BUFFER_BYTES = 64 * 1024;
/** These limits are small too, so files are often created and removed. */
const BLOCK_FILES = { unsyncedBytesMax: 8 * 1024, fileBytesMax: 16 * 1024 };

export class Cluster implements SimulatedCluster {
  readonly world: SimulatedWorld;
  readonly network: Network;
  readonly members: readonly Machine[];

  constructor(options: ClusterOptions) {
    const { world, members, flags = {}, blockBytesMin = MOSTLY_IN_FILES, aroundLog } = options;
    this.world = world;
    this.network = new Network(world);
    const names = Array.from({ length: members }, (_, i) => `m${i + 1}`);
    this.members = names.map((name) => {
      const machine: Machine = new Machine({
        name,
        names,
        world,
        network: this.network,
        disk: new SimulatedDisk({
          world,
          name,
          databaseBufferBytes: DATABASE_BUFFER_BYTES,
          blockFiles: { ...BLOCK_FILES, blockBytesMin },
        }),
        flags,
        storeLimits: options.storeLimits,
        hasDefaultDelays: options.hasDefaultDelays ?? false,
        ...(aroundLog ? { aroundLog: (log) => aroundLog(log, machine.nodeId) } : {}),
      });
      return machine;
    });
  }

  /** Starts all members at once. Resolves when all of them serve. The world must run for this. */
  async start(): Promise<void> {
    await Promise.all(this.members.map((member) => member.start()));
  }

  /** The leader, as far as the running members know: the one with the highest term. */
  get leader(): Machine | undefined {
    let leader: { readonly member: Machine; readonly term: number } | undefined;
    for (const member of this.members) {
      const status = member.raftStatus();
      if (status?.role !== "leader" || status.term <= (leader?.term ?? -1)) continue;
      leader = { member, term: status.term };
    }
    return leader?.member;
  }
}
