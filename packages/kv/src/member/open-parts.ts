/**
 * Opens the parts of a member around its state and its raft node, from the log to the services.
 * Each part receives the earlier parts that it depends on, and starts only its own timers.
 *
 *     consensus ─▶ upkeep, leases, membership, users ─▶ requests ─▶ integrity ─▶ services
 */
import { setMaxListeners } from "node:events";
import { ETCD_API_VERSION } from "@sagong/base";
import { askToLead, createPriorityService } from "../cluster/leader-priority.ts";
import { PeerChannels } from "../cluster/peer-channels.ts";
import { StoreError } from "../errors/store-error.ts";
import { openFairness } from "../fairness/open-fairness.ts";
import { Follower } from "../follow/follower.ts";
import { RangeRequest } from "../gen/rpc.ts";
import type { HttpSource } from "../http/http-handler.ts";
import { type LoadReportParts, reportLoad } from "../http/load-report.ts";
import { type Integrity, openIntegrity } from "../integrity/open-integrity.ts";
import { SlowRequestLog } from "../rpc/slow-request-log.ts";
import type { KvRequests } from "./kv-requests.ts";
import { openUpkeep, type Upkeep } from "../upkeep/open-upkeep.ts";
import { pingVoters } from "../upkeep/peer-space.ts";
import { type MaintenanceRequests, ALARM_NAMES } from "./maintenance-requests.ts";
import { GuardedKeyAccess } from "./guarded-key-access.ts";
import { type BackgroundTasks, openBackground } from "./open-background.ts";
import { type Consensus, openConsensus } from "./open-consensus.ts";
import { type Leases, openLeases } from "./open-leases.ts";
import { type MembershipPart, openMembership } from "./open-membership.ts";
import { openRequests } from "./open-requests.ts";
import { openServices, type Services } from "./open-services.ts";
import { openUsers } from "./open-users.ts";
import { registerMetrics } from "./register-metrics.ts";
import { createHeaderFactory } from "./response-headers.ts";
import type { MemberContext } from "./surroundings.ts";

export interface MemberParts extends Services {
  readonly http: HttpSource;
  /** Resolves when the member knows how much free space it has. */
  start(): Promise<void>;
  /** Publishes this member's client URLs as soon as there is a leader. Call it only once. */
  publish(clientUrls: readonly string[]): void;
  /** Resolves when the member has published its client URLs and has caught up. Never rejects. */
  whenReady(): Promise<unknown>;
  /** Called when the member was removed: clients that write must use other members. */
  leave(): void;
  /** Waits for an answer from each other voter, for at most two election timeouts. Never rejects. */
  pingVoters(): Promise<void>;
  /** Makes waiting requests fail and stops all timers. Raft and the state remain open. */
  close(): Promise<void>;
}

export function openParts(context: MemberContext): MemberParts {
  const { config, identity, state, raft } = context;
  const { memberId } = identity;
  const closing = new AbortController();
  const { signal } = closing;
  // Every renewal that waits for a leader adds a listener, so the listener limit is disabled.
  setMaxListeners(0, signal);
  const header = createHeaderFactory({ ...identity, ...state, raft });
  const isLearner = (): boolean => state.membership.isLearner(memberId);
  const isDamaged = (): boolean => state.refillable.isHeld;

  const consensus = openConsensus(context, header);
  const background = openBackground(context);
  const channels = new PeerChannels({ ...context, ...state });
  const upkeep = openUpkeep({ ...context, ...identity, ...state, channels, log: consensus.log });
  const leases = openLeases(context, consensus, { channels, signal });
  const membership = openMembership(context, consensus, { channels, signal, header });
  const { access, users } = openUsers({ ...context, ...state, ...consensus, header });

  const guard =
    config.guardedPrefix === undefined
      ? undefined
      : new GuardedKeyAccess(config.guardedPrefix, state.store);
  const { authenticator } = access;
  const fairness = openFairness({ ...context, ...consensus, authenticator });
  raft.onLeaderChange(({ leaderId }) => {
    if (leaderId !== undefined) fairness.writes.onNewLeader();
  });
  const common = { header, consensus, background, upkeep, leases, membership, access, guard };
  const requests = openRequests(context, { ...common, fairness, isLearner, isDamaged });
  const { maintenance } = requests;
  const integrity = openIntegrity({
    ...context,
    ...identity,
    ...consensus,
    channels,
    hashState: (request) => maintenance.hashState(request),
    snapshot: (signal) => maintenance.snapshot(signal),
  });

  const follower = openFollower(context, { ...common, maintenance });

  const isHealthy = (): boolean =>
    context.isServing() && !isDamaged() && !upkeep.isFullAlone() && raft.diskStalledMs() === 0;
  const priorities = { ...context, ...state, ...consensus, memberId, channels, isHealthy, signal };
  const asked = askToLead(priorities);

  observeApply(context, { ...common, integrity, follower });
  registerMetrics(context, { consensus, quota: upkeep.quota });
  return {
    ...openServices(context, {
      ...common,
      ...requests,
      fairness,
      users,
      integrity,
      follower,
      priorityService: createPriorityService(priorities),
      isLearner,
      isDamaged,
      signal,
    }),
    http: httpSource(context, { ...common, ...requests, fairness, follower, isLearner }),
    start: async () => {
      await upkeep.quota.start();
      integrity.start();
      follower.start();
    },
    publish: (clientUrls) => membership.publish(clientUrls),
    whenReady: () => Promise.all([membership.announced, consensus.startup.ended]),
    leave: () => consensus.proposals.leave(),
    pingVoters: () =>
      pingVoters({ ...context, ...state, memberId, channels }, 2 * config.electionTimeoutMs),
    close: async () => {
      const stopped = new StoreError("stopped");
      closing.abort(stopped);
      const followed = follower.close();
      leases.close();
      background.close();
      requests.close();
      upkeep.close();
      await integrity.close();
      consensus.close(stopped);
      membership.close();
      await Promise.all([followed, asked]);
      await channels.close();
      await membership.published();
    },
  };
}

function openFollower(
  context: MemberContext,
  parts: {
    readonly consensus: Consensus;
    readonly upkeep: Upkeep;
    readonly leases: Leases;
    readonly maintenance: MaintenanceRequests;
  },
): Follower {
  const { state, config } = context;
  return new Follower({
    ...context,
    ...state,
    ...parts.consensus,
    declarations: state.applier.declarations,
    quota: parts.upkeep.quota,
    compareIntervalMs: config.follow?.compareIntervalMs ?? 0,
    hashKv: (revision) => parts.maintenance.hashKv({ revision }),
    onPromoted: () => parts.leases.resume(),
  });
}

/** Tells the parts about applied entries. */
function observeApply(
  { identity, state, metrics, config, clock, logger }: MemberContext,
  parts: {
    readonly consensus: Consensus;
    readonly background: BackgroundTasks;
    readonly upkeep: Upkeep;
    readonly membership: MembershipPart;
    readonly integrity: Integrity;
    readonly follower: Follower;
  },
): void {
  const { consensus, background, upkeep, membership, integrity, follower } = parts;
  const message = "apply request took too long";
  const slow = new SlowRequestLog({ message, limitMs: config.warningApplyMs, clock, logger });
  // Continues a clean-up that was interrupted by the restart.
  if (state.store.wantsCleanUp) background.compaction.wake();
  state.machine.observe({
    onResults: ({ memberId, firstSequence }, results) => {
      if (memberId !== identity.memberId) return;
      let id = firstSequence;
      for (const result of results) consensus.proposals.complete(id++, result);
    },
    onRequest: (internal, result, seconds) => {
      metrics.onApplied(internal, result, seconds);
      const { request } = internal;
      const tookMs = seconds * 1_000;
      if (request && tookMs > slow.limitMs)
        slow.write({ kind: request.kind, request: request.value, tookMs });
    },
    onMembers: (changes) => membership.onApplied(changes),
    onSnapshot: (term) => consensus.proposals.onSnapshot(term),
    onApplied: (index) => {
      consensus.proposals.onApplied(state.machine.appliedTerm);
      upkeep.onApplied();
      integrity.onApplied();
      follower.onApplied();
      consensus.applied.advanceTo(index);
      background.onApplied();
    },
  });
}

function httpSource(
  { raft, clock, config }: MemberContext,
  {
    kv,
    maintenance,
    consensus,
    upkeep,
    follower,
    isLearner,
    ...loadParts
  }: LoadReportParts & {
    readonly kv: KvRequests;
    readonly maintenance: MaintenanceRequests;
    readonly consensus: Consensus;
    readonly upkeep: Upkeep;
    readonly follower: Follower;
    readonly isLearner: () => boolean;
  },
): HttpSource {
  const probe = RangeRequest.create({ key: new Uint8Array(1), keysOnly: true, limit: 1 });
  return {
    alarms: () => maintenance.ownAlarms().map(({ alarm }) => ALARM_NAMES.get(alarm) ?? ""),
    hasLeader: () => consensus.presence.hasLeader(),
    isLearner,
    diskTrouble: () => {
      if (raft.diskStalledMs() > 0) return "the disk has stalled: a write does not finish";
      return upkeep.isFullAlone() ? "the disk is full: other members accept writes" : undefined;
    },
    clock,
    electionTimeoutMs: config.electionTimeoutMs,
    read: async ({ serializable }) => {
      if (!serializable && follower.mayFollow) await follower.waitForSource();
      await kv.range({ ...probe, serializable });
    },
    load: (caller) => reportLoad(loadParts, caller),
    version: () => ({
      etcdserver: ETCD_API_VERSION,
      etcdcluster: ETCD_API_VERSION,
      storage: ETCD_API_VERSION,
    }),
  };
}
