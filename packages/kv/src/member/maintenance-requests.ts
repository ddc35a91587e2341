/**
 * The administration of a running member: members, status, alarms, hashes and leadership.
 * Membership changes, alarms and downgrades go through the log. Reported sizes refer to this member
 * only.
 */
import { type Clock, ETCD_API_VERSION, type Histogram, SAGONG_BUILD } from "@sagong/base";
import type { RaftNode } from "@sagong/raft";
import { RpcError, StatusCode } from "@sagong/rpc";
import type { AlarmsAndDowngrade } from "../apply/alarms-and-downgrade.ts";
import type { Caller } from "../authentication/authenticator.ts";
import type { SnapshotStreams } from "../backup/send-snapshot.ts";
import type { MemberChanges } from "../cluster/member-changes.ts";
import type { LinearizableReads } from "../consensus/linearizable-reads.ts";
import { FULL_ALONE_TEXT, SHORTAGE_TEXTS } from "../errors/space-shortage.ts";
import { StoreError } from "../errors/store-error.ts";
import {
  AlarmAction,
  type AlarmMember,
  type AlarmRequest,
  type AlarmResponse,
  AlarmType,
  type DefragmentResponse,
  DowngradeAction,
  type DowngradeRequest,
  type DowngradeResponse,
  type HashKVRequest,
  type HashKVResponse,
  type HashResponse,
  type Member,
  type MemberAddRequest,
  type MemberAddResponse,
  type MemberListRequest,
  type MemberListResponse,
  type MemberPromoteRequest,
  type MemberPromoteResponse,
  type MemberRemoveRequest,
  type MemberRemoveResponse,
  type MemberUpdateRequest,
  type MemberUpdateResponse,
  type MoveLeaderRequest,
  type MoveLeaderResponse,
  type SnapshotResponse,
  StatusResponse,
} from "../gen/rpc.ts";
import type { WorkMetrics } from "../http/work-metrics.ts";
import type { JobThread } from "../mvcc/job-host.ts";
import type { HashResult } from "../mvcc/hash-store.ts";
import type { MvccStore } from "../mvcc/mvcc-store.ts";
import type { Steps, Wait } from "../mvcc/steps.ts";
import type { StepDriver } from "../state/step-driver.ts";
import type { Quota } from "../upkeep/space-quota.ts";
import type { ClientProposer } from "./client-proposer.ts";
import { type ClusterVersion, downgradeTarget } from "./downgrades.ts";
import type { GuardedKeyAccess } from "./guarded-key-access.ts";
import type { HeaderFactory } from "./response-headers.ts";

interface MaintenanceRequestsParts {
  readonly memberId: bigint;
  readonly header: HeaderFactory;
  readonly members: () => readonly Member[];
  readonly changes: MemberChanges;
  readonly raft: RaftNode;
  readonly store: MvccStore;
  readonly reads: LinearizableReads;
  readonly quota: Quota;
  readonly isFullAlone: () => boolean;
  readonly declarations: AlarmsAndDowngrade;
  readonly isLearner: () => boolean;
  /** Whether the member's data is damaged and being replaced. */
  readonly isDamaged: () => boolean;
  readonly log: ClientProposer;
  readonly snapshots: SnapshotStreams;
  /** Undefined if every caller may access all keys. */
  readonly guard: GuardedKeyAccess | undefined;
  readonly jobThread?: JobThread | undefined;
  readonly quotaBytes: number;
  readonly clock: Pick<Clock, "monotonicMs">;
  readonly metrics: Pick<WorkMetrics, "onPromotion" | "hashSeconds" | "hashKvSeconds">;
  readonly driver: StepDriver;
}

export const ALARM_NAMES: ReadonlyMap<number, string> = new Map(
  Object.entries(AlarmType).map(([name, type]) => [type, name]),
);
const [major = 0, minor = 0] = ETCD_API_VERSION.split(".").map(Number);
const CLUSTER_VERSION: ClusterVersion = { major, minor };

export class MaintenanceRequests {
  readonly #parts: MaintenanceRequestsParts;

  constructor(parts: MaintenanceRequestsParts) {
    this.#parts = parts;
  }

  memberAdd(request: MemberAddRequest): Promise<MemberAddResponse> {
    return this.#parts.changes.add(request);
  }

  memberRemove(request: MemberRemoveRequest): Promise<MemberRemoveResponse> {
    return this.#parts.changes.remove(request);
  }

  memberUpdate(request: MemberUpdateRequest): Promise<MemberUpdateResponse> {
    return this.#parts.changes.update(request);
  }

  async memberPromote(request: MemberPromoteRequest): Promise<MemberPromoteResponse> {
    const { changes, raft, metrics } = this.#parts;
    // A follower passes the request on, and the leader counts it.
    const count = raft.status().role === "leader" ? metrics.onPromotion : undefined;
    try {
      const response = await changes.promote(request);
      count?.(undefined);
      return response;
    } catch (error) {
      // Other errors can have any text, and the number of labels must be limited.
      count?.(error instanceof StoreError ? error.message : "other");
      throw error;
    }
  }

  async memberList({ linearizable }: MemberListRequest): Promise<MemberListResponse> {
    if (linearizable) await this.#parts.reads.wait();
    // The headers of etcd's Cluster responses contain no revision.
    return { header: this.#parts.header(0), members: this.#parts.members() };
  }

  status(): StatusResponse {
    const { raft, store, quota, quotaBytes } = this.#parts;
    const { leaderId, commitIndex, appliedIndex, term } = raft.status();
    const targetVersion = this.#parts.declarations.downgradeTarget;
    const errors = leaderId === undefined ? ["etcdserver: no leader"] : [];
    for (const { memberId, alarm } of this.alarms()) {
      // etcd's text format omits fields that are 0.
      const whose = memberId === 0n ? "" : `memberID:${memberId} `;
      errors.push(`${whose}alarm:${ALARM_NAMES.get(alarm)} `);
    }
    if (quota.shortage) errors.push(SHORTAGE_TEXTS[quota.shortage]);
    if (this.#parts.isFullAlone()) errors.push(FULL_ALONE_TEXT);
    return StatusResponse.create({
      header: this.#parts.header(store.revision),
      version: ETCD_API_VERSION,
      storageVersion: ETCD_API_VERSION,
      sagongVersion: SAGONG_BUILD,
      dbSize: quota.sizeBytes,
      dbSizeInUse: quota.sizeBytes,
      dbSizeQuota: quotaBytes,
      leader: leaderId ?? 0n,
      raftIndex: commitIndex,
      raftTerm: term,
      raftAppliedIndex: appliedIndex,
      errors,
      isLearner: this.#parts.isLearner(),
      downgradeInfo: { enabled: targetVersion !== "", targetVersion },
    });
  }

  /** The cluster-wide alarms plus this member's local alarms, which its peers may not know yet. */
  alarms(): readonly AlarmMember[] {
    const { memberId, declarations, members } = this.#parts;
    const { damaged } = declarations;
    const others = members().flatMap(({ id }) =>
      id !== memberId && damaged.includes(id) ? [id] : [],
    );
    return [
      ...this.ownAlarms(),
      ...others.map((id) => ({ memberId: id, alarm: AlarmType.CORRUPT })),
    ];
  }

  /**
   * Alarms that affect this member's clients. Damaged data on another member does not affect them.
   */
  ownAlarms(): readonly AlarmMember[] {
    const { quota, memberId, declarations, isDamaged } = this.#parts;
    const alarms = [...declarations.alarms];
    const add = (alarm: number): void => {
      if (alarms.some((one) => one.memberId === memberId && one.alarm === alarm)) return;
      alarms.push({ memberId, alarm });
    };
    if (quota.isAlarmed) add(AlarmType.NOSPACE);
    if (isDamaged() || declarations.damaged.includes(memberId)) add(AlarmType.CORRUPT);
    return alarms;
  }

  async alarm(request: AlarmRequest, caller?: Caller): Promise<AlarmResponse> {
    const { action, alarm } = request;
    if (!ALARM_NAMES.has(alarm)) {
      const known = [...ALARM_NAMES.keys()].join(", ");
      const message = `Cannot raise alarm ${alarm}: expected one of ${known}`;
      throw new RpcError(StatusCode.invalidArgument, message);
    }
    if (action !== AlarmAction.GET) {
      const { guard, log } = this.#parts;
      // Alarms stop the writes of all clients, including those with access to guarded keys.
      // Disarming an alarm that is not raised is the only change without effect, so it is always
      // allowed.
      const isChange = action === AlarmAction.ACTIVATE || this.alarms().length > 0;
      if (isChange && guard?.keysForbiddenTo(caller)) throw new StoreError("permissionDenied");
      return await log.propose("alarm", request, caller);
    }
    await this.#parts.reads.wait();
    const isAsked = (one: AlarmMember): boolean => alarm === AlarmType.NONE || one.alarm === alarm;
    return { header: this.#parts.header(), alarms: this.alarms().filter(isAsked) };
  }

  async downgrade(request: DowngradeRequest, caller?: Caller): Promise<DowngradeResponse> {
    const { reads, declarations, log } = this.#parts;
    if (request.action === DowngradeAction.VALIDATE) await reads.wait();
    const current = declarations.downgradeTarget;
    const version = downgradeTarget(request, { cluster: CLUSTER_VERSION, current });
    const { header } =
      request.action === DowngradeAction.VALIDATE
        ? { header: this.#parts.header() }
        : await log.propose("downgrade", { ...request, version }, caller);
    // Without a patch version, as in etcd 3.6.
    return { header, version: `${CLUSTER_VERSION.major}.${CLUSTER_VERSION.minor}` };
  }

  /** Does nothing: LevelDB compacts its data while the member serves requests. etcd sends no header here. */
  defragment(): DefragmentResponse {
    return { header: undefined };
  }

  async hash(caller?: Caller): Promise<HashResponse> {
    const { hash, revision } = await this.#runHashSteps(
      this.#hashKv(0, caller),
      this.#parts.metrics.hashSeconds,
    );
    return { header: this.#parts.header(revision), hash };
  }

  async hashKv(request: HashKVRequest, caller?: Caller): Promise<HashKVResponse> {
    const result = await this.#runHashSteps(this.#hashKv(request.revision, caller));
    // etcd returns −1 for a store that was never compacted.
    return this.#hashResponse({ ...result, compactRevision: result.compactRevision || -1 });
  }

  /** Called by other members, to compare their data with this member's. */
  async hashState({ revision }: HashKVRequest): Promise<HashKVResponse> {
    const { store, jobThread } = this.#parts;
    return this.#hashResponse(await this.#runHashSteps(store.hash(revision, jobThread)));
  }

  snapshot(signal: AbortSignal): AsyncIterable<SnapshotResponse> {
    return this.#parts.snapshots.stream(signal);
  }

  async moveLeader({ targetId }: MoveLeaderRequest): Promise<MoveLeaderResponse> {
    const { raft, memberId, members } = this.#parts;
    if (raft.status().leaderId !== memberId) throw new StoreError("notLeader");
    if (!members().some((member) => member.id === targetId && !member.isLearner)) {
      throw new StoreError("badLeaderTransferee");
    }
    if (targetId !== memberId) {
      await raft.transferLeadership(targetId).catch((error: unknown) => {
        throw new StoreError("timeoutLeaderTransfer", { cause: error });
      });
    }
    return { header: this.#parts.header() };
  }

  #hashKv(revision: number, caller: Caller | undefined): Steps<HashResult, Wait> {
    const { store, guard } = this.#parts;
    return store.hashKv(revision, guard?.keysForbiddenTo(caller)?.range);
  }

  #hashResponse({ hash, revision, compactRevision }: HashResult): HashKVResponse {
    return { header: this.#parts.header(), hash, compactRevision, hashRevision: revision };
  }

  async #runHashSteps(
    steps: Steps<HashResult, Wait>,
    durations: Histogram = this.#parts.metrics.hashKvSeconds,
  ): Promise<HashResult> {
    const { clock, driver } = this.#parts;
    const startedMs = clock.monotonicMs();
    const result = await driver.run(steps);
    durations.observe((clock.monotonicMs() - startedMs) / 1_000);
    return result;
  }
}
