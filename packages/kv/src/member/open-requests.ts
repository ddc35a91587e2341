/** Opens the handlers of clients' requests: keys, leases, and the administration of the member. */
import { ChunkPool } from "../apply/chunk-pool.ts";
import type { Access } from "../authentication/access.ts";
import { SnapshotStreams } from "../backup/send-snapshot.ts";
import type { Fairness } from "../fairness/open-fairness.ts";
import type { Upkeep } from "../upkeep/open-upkeep.ts";
import { ClientProposer } from "./client-proposer.ts";
import type { GuardedKeyAccess } from "./guarded-key-access.ts";
import { KvRequests } from "./kv-requests.ts";
import { LeaseRequests } from "./lease-requests.ts";
import { MaintenanceRequests } from "./maintenance-requests.ts";
import type { BackgroundTasks } from "./open-background.ts";
import type { Consensus } from "./open-consensus.ts";
import type { Leases } from "./open-leases.ts";
import type { MembershipPart } from "./open-membership.ts";
import type { HeaderFactory } from "./response-headers.ts";
import type { MemberContext } from "./surroundings.ts";

export interface RequestHandlers {
  readonly kv: KvRequests;
  readonly lease: LeaseRequests;
  readonly maintenance: MaintenanceRequests;
  close(): void;
}

export function openRequests(
  { config, identity, state, raft, clock, driver, random, metrics, jobThread }: MemberContext,
  parts: {
    readonly header: HeaderFactory;
    readonly consensus: Consensus;
    readonly background: BackgroundTasks;
    readonly upkeep: Upkeep;
    readonly leases: Leases;
    readonly membership: MembershipPart;
    readonly access: Access;
    readonly fairness: Fairness;
    readonly guard: GuardedKeyAccess | undefined;
    readonly isLearner: () => boolean;
    readonly isDamaged: () => boolean;
  },
): RequestHandlers {
  const { header, consensus, upkeep, access } = parts;
  const { applier, membership } = state;
  const { reads } = consensus;
  const chunks = new ChunkPool(clock);
  const log = new ClientProposer({
    log: consensus.log,
    fairness: parts.fairness,
    quota: upkeep.quota,
    space: state.medium.space,
    authenticator: access.authenticator,
    isPlain: (caller) => parts.guard?.keysForbiddenTo(caller) !== undefined,
  });
  const shared = { ...config, ...state, ...parts, log, reads, clock, driver, random, metrics };
  return {
    kv: new KvRequests({
      ...shared,
      compaction: parts.background.compaction,
      chunks,
      heap: upkeep.quota.heap,
    }),
    lease: new LeaseRequests({
      ...shared,
      leaderLeases: parts.leases.atLeader,
      outlastFormerLeader: parts.leases.outlastFormerLeader,
    }),
    maintenance: new MaintenanceRequests({
      ...shared,
      memberId: identity.memberId,
      declarations: applier.declarations,
      members: () => membership.list(),
      changes: parts.membership.changes,
      raft,
      quota: upkeep.quota,
      isFullAlone: () => upkeep.isFullAlone(),
      quotaBytes: config.quotaBackendBytes,
      jobThread,
      snapshots: new SnapshotStreams({
        ...state,
        header,
        clock,
        driver,
        onSent: (seconds) => metrics.snapshotSeconds.observe(seconds),
      }),
    }),
    close: () => chunks.close(),
  };
}
