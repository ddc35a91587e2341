/** A cluster of members on simulated machines, in one network of one world. */
import { type Random, randomBelow } from "@sagong/base";
import type { StoreLimits } from "@sagong/kv/parts";
import { STORE_LIMITS } from "@sagong/kv/testing";
import type { LogStorage } from "@sagong/raft";
import { MOSTLY_IN_FILES } from "../disk/block-places.ts";
import type { DiskConditions } from "../disk/disk-operations.ts";
import { SimulatedDisk } from "../disk/simulated-disk.ts";
import { Network } from "../network/network.ts";
import type { NetworkConditions } from "../network/uplink.ts";
import type { SimulatedWorld } from "../world/simulated-world.ts";
import { Machine } from "./machine.ts";
import type { MemberFlags, SimulatedCluster } from "./simulated-member.ts";

export interface ClusterOptions {
  readonly world: SimulatedWorld;
  /** Number of members. */
  readonly members: number;
  readonly flags?: MemberFlags;
  /** Default: a local network, fast disks, and tiny files and limits. */
  readonly conditions?: ClusterConditions | undefined;
  /** Replaces some of the random limits. */
  readonly storeLimits?: Partial<StoreLimits>;
  /** Smaller blocks are stored in LevelDB, and larger ones in files. */
  readonly blockBytesMin?: number;
  /** Whether leaders delay appends to idle followers as real members do. Default: by chance. */
  readonly hasDefaultDelays?: boolean;
  /** Wraps each member's log storage, to observe it. */
  readonly aroundLog?: (log: LogStorage, nodeId: bigint) => LogStorage;
}

type ClusterConditions = NetworkConditions & DiskConditions & { readonly valueBytes: number };

const KIB = 1024;
const MIB = 1024 * KIB;
/**
 * With these sizes, a short run creates and removes many files. Recovery after a crash finds both
 * tables and LevelDB's log.
 */
const TINY_FILES = {
  segmentBytes: 64 * KIB,
  databaseBufferBytes: 64 * KIB,
  blockFiles: { unsyncedBytesMax: 8 * KIB, fileBytesMax: 16 * KIB },
};
/** On a slow disk, the syncs of tiny files would take all the time. */
const LARGER_FILES = {
  segmentBytes: 4 * MIB,
  databaseBufferBytes: MIB,
  blockFiles: { unsyncedBytesMax: 4 * MIB, fileBytesMax: 4 * MIB },
};

export class Cluster implements SimulatedCluster {
  readonly world: SimulatedWorld;
  readonly network: Network;
  readonly members: readonly Machine[];

  constructor(options: ClusterOptions) {
    const { world, members, flags = {}, blockBytesMin = MOSTLY_IN_FILES, aroundLog } = options;
    const { conditions } = options;
    const { segmentBytes, databaseBufferBytes, blockFiles } = conditions
      ? LARGER_FILES
      : TINY_FILES;
    this.world = world;
    this.network = new Network(world, conditions);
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
          databaseBufferBytes,
          blockFiles: { ...blockFiles, blockBytesMin },
          ...(conditions && { conditions }),
        }),
        flags,
        segmentBytes,
        storeLimits: {
          ...(conditions && scaledLimits(world.chance(`scaled limits of ${name}`), conditions)),
          ...options.storeLimits,
        },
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

/** A real member's limits, with caches and slices that are small beside the run's data. */
function scaledLimits(random: Random, { valueBytes }: ClusterConditions): StoreLimits {
  return {
    ...STORE_LIMITS,
    tableCacheBytes: randomBelow(random, 128 * KIB),
    indexCacheBytes: MIB,
    directoryCacheBytes: 16 * KIB,
    fetchedBytesMax: Math.max(MIB, 4 * valueBytes),
    recentChangesMax: 200 + randomBelow(random, 2_000),
    sliceKeys: 50 + randomBelow(random, 150),
    verifiedAtStartBytes: randomBelow(random, 2) === 0 ? 0 : Infinity,
  };
}
