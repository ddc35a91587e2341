/** Connects the components that limit the size of the store: the quota, its alarm, and automatic compaction. */
import { type Clock, type DiskReserve, errorText, type Logger } from "@sagong/base";
import type { RaftNode } from "@sagong/raft";
import type { ServiceImplementation } from "@sagong/rpc";
import type { Applier } from "../apply/applier.ts";
import type { Membership } from "../cluster/membership.ts";
import type { PeerChannels } from "../cluster/peer-channels.ts";
import type { StateMedium } from "../backend/state-medium.ts";
import type { StoreConfig } from "../config/store-config.ts";
import type { RequestProposer } from "../consensus/request-proposer.ts";
import type { KeyTotals } from "../mvcc/keys/index-entry.ts";
import type { MvccStore } from "../mvcc/mvcc-store.ts";
import type { ResettableStateMachine } from "../state/resettable-state-machine.ts";
import { AutoCompactor } from "./auto-compactor.ts";
import { heapUseOf, type StateOnHeap } from "./heap-use.ts";
import { createSpaceService, majorityHasSpace } from "./peer-space.ts";
import { Quota } from "./space-quota.ts";
import { SpaceAlarmPublisher } from "./publish-space-alarm.ts";

interface UpkeepDependencies extends StateOnHeap {
  readonly heapBytes?: number;
  readonly config: Pick<StoreConfig, "quotaBackendBytes" | "autoCompaction">;
  readonly memberId: bigint;
  readonly medium: Pick<StateMedium, "sizeBytes" | "space" | "reclaim">;
  readonly store: Pick<MvccStore, "revision" | "compactRevision" | "index">;
  readonly applier: Pick<Applier, "declarations">;
  readonly membership: Pick<Membership, "isRemoved" | "confState">;
  readonly channels: Pick<PeerChannels, "to">;
  readonly refillable: Pick<ResettableStateMachine, "isHeld">;
  readonly raft: Pick<RaftNode, "status" | "shrinkLog" | "connectedMs">;
  readonly room: () => Promise<DiskReserve>;
  readonly log: RequestProposer;
  readonly clock: Clock;
  readonly logger: Logger;
  readonly onFatal: (error: unknown) => void;
}

export interface Upkeep {
  readonly quota: Quota;
  /** The service to register on the peer port. */
  readonly service: ServiceImplementation;
  /** Whether this member's disk is full, so that it rejects writes that its peers still accept. */
  isFullAlone(): boolean;
  /** Called after each batch of entries. */
  onApplied(): void;
  close(): void;
}

/**
 * Maximum quota that etcd recommends. A larger store takes long to send to a member that has
 * lost its data.
 */
const QUOTA_BYTES_ADVISED = 8 * 1024 ** 3;

export function openUpkeep(around: UpkeepDependencies): Upkeep {
  const { config, store, raft, refillable, applier, log } = around;
  const { quotaBackendBytes } = config;
  if (quotaBackendBytes > QUOTA_BYTES_ADVISED) {
    const fields = { quotaBytes: quotaBackendBytes, advisedBytes: QUOTA_BYTES_ADVISED };
    around.logger.warn("quota exceeds the recommended maximum value", fields);
  }
  const quota = createQuota(around, () => alarm.onMeasured());
  const alarm = new SpaceAlarmPublisher({
    ...around,
    quota,
    othersHaveSpace: () => majorityHasSpace(around),
    declarations: applier.declarations,
    isLeader: () => raft.status().role === "leader",
    isDown: (id) => {
      const { voters, learners = [] } = around.membership.confState;
      const isPeer = id !== around.memberId && [...voters, ...learners].includes(id);
      return isPeer && raft.connectedMs(id) === undefined;
    },
    change: (request) => log.proposeOwn("alarm", request),
  });
  alarm.onApplied(); // Handles the alarms from before this start.
  const compactor =
    config.autoCompaction &&
    new AutoCompactor({
      ...around,
      policy: config.autoCompaction,
      compact: (revision) => log.proposeOwn("compact", { revision, physical: false }),
      revision: () => store.revision,
      compactRevision: () => store.compactRevision,
      // If the data is damaged, its revisions may differ from those of the other members. A store
      // that follows an etcd compacts only when that etcd does.
      isLeader: () =>
        raft.status().role === "leader" && !refillable.isHeld && !applier.declarations.isFollowing,
    });
  return {
    quota,
    service: createSpaceService(quota),
    isFullAlone: () => alarm.isFullAlone,
    onApplied: () => {
      alarm.onApplied();
      quota.checkHeap();
    },
    close: () => {
      compactor?.close();
      alarm.close();
      quota.close();
    },
  };
}

/** Connects the quota with the budget of the disk. */
function createQuota(around: UpkeepDependencies, onLook: () => void): Quota {
  const { config, medium, store, raft, membership, logger, onFatal } = around;
  const { space } = medium;
  const countKeys = (): KeyTotals => store.index.totalsOf({ start: "", end: undefined });
  // The previous process may have ended between a compaction and the removal of its garbage.
  let mayHaveGarbage = store.compactRevision > 0;
  const quota: Quota = new Quota({
    ...around,
    quotaBytes: config.quotaBackendBytes,
    sizeBytes: () => medium.sizeBytes(),
    room: async () => {
      const [room] = await Promise.all([around.room(), space?.measure()]);
      return space?.update(countKeys(), membership.confState.voters.length) ?? room;
    },
    heap: heapUseOf(around, around.heapBytes ?? Infinity),
    countKeys,
    isCompacted: () => store.compactRevision === store.revision,
    onLost: onFatal,
    onLook: () => {
      onLook();
      if (!space) return;
      space.isShort = quota.isAlarmed;
      space.restoreBallast().catch((error: unknown) => {
        logger.warn("failed to write a ballast file", { error: errorText(error) });
      });
      if (!quota.isAlarmed || !mayHaveGarbage) return;
      mayHaveGarbage = false;
      medium.reclaim().catch(onFatal);
    },
    onDiskShort: () => {
      // Shrinking begins with writes, which must not fail.
      if (!space?.isExhausted) raft.shrinkLog();
    },
  });
  return quota;
}
