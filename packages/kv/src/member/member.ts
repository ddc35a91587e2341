/**
 * Creates and starts one member: first the state, then raft, then the parts around them (open-parts.ts).
 * Its environment is passed in: disk, peers, time and turns of the event loop. The daemon
 * (daemon.ts) passes the real ones and adds sockets. The simulator passes its own. This module does
 * not know the difference.
 *
 * If the start fails, everything that is open is closed. On shutdown, leadership is first
 * transferred to a peer. Then the parts, raft and the state are closed.
 */
import { delay, errorText, MetricsRegistry, seededRandom } from "@sagong/base";
import { type RaftNode, startRaftNode } from "@sagong/raft";
import { createBootstrapService } from "../cluster/bootstrap-service.ts";
import { Bootstrap } from "../cluster/bootstrap.ts";
import { MembershipFollower } from "../cluster/membership-follower.ts";
import { recordRefusal, recordRejoinPoint } from "../cluster/data-dir.ts";
import { idText } from "../cluster/identity.ts";
import type { StoreConfig } from "../config/store-config.ts";
import { hasEphemeralPort } from "../config/store-url.ts";
import { checkFollowFlag } from "../follow/check-follow-flag.ts";
import { createRaftMetrics } from "../http/raft-metrics.ts";
import { createStoreMetrics, type StoreMetrics } from "../http/store-metrics.ts";
import { ClientActivity } from "../rpc/client-activity.ts";
import { isDamage } from "../state/load-state.ts";
import { gateCalls } from "../rpc/gate-calls.ts";
import { BACKLOG_BYTES_MAX } from "../state/kv-state-machine.ts";
import { isNew, type OpenState, openState } from "../state/open-state.ts";
import { StepDriver } from "../state/step-driver.ts";
import { type MemberParts, openParts } from "./open-parts.ts";
import type { MemberDependencies } from "./surroundings.ts";

/** etcd warns of a sync from the same duration on. */
const SLOW_SYNC_SECONDS = 1;

/**
 * Time for which a former leader forwards proposals to its successor after a transfer. Peers keep
 * sending proposals here until they hear from the new leader. A lost proposal would make its client
 * time out.
 */
const PASS_ON_MS = 100;

export interface RunningMember {
  readonly state: OpenState;
  readonly raft: RaftNode;
  readonly parts: MemberParts;
  readonly registry: MetricsRegistry;
  /**
   * Defined for a member without data. The caller starts the bootstrap once peers can reach the
   * member.
   */
  readonly bootstrap: Bootstrap | undefined;
  /**
   * Tries to transfer leadership to one peer after another. If no peer accepts it, the cluster
   * elects a leader by itself.
   */
  handLeadershipOver(): Promise<void>;
  /** Closes everything except the state. Afterwards, nothing is proposed, sent or applied. */
  close(): Promise<void>;
  /** Must be called last, when no component uses the state any more. */
  closeState(): Promise<void>;
}

/** Rejects with `DataDirError` or with the error of damaged storage. The messages are for the operator. */
export async function startMember(
  config: StoreConfig,
  surroundings: MemberDependencies,
): Promise<RunningMember> {
  const { identity, clock, logger, randomSeed } = surroundings;
  const registry = new MetricsRegistry();
  const metrics = createStoreMetrics(registry);
  const onFatal = (error: unknown): void => {
    logger.error("the member cannot continue", { error: errorText(error) });
    stop(error);
  };
  let store: OpenState["store"] | undefined;
  const stop = (error: unknown): void => {
    if (isDamage(error)) store?.distrustIndex();
    surroundings.onFatal(error);
  };
  const state = await openStateWithMetrics(config, { ...surroundings, metrics, onFatal });
  store = state.store;
  const open: (() => Promise<void>)[] = [() => state.medium.close()];
  try {
    checkFollowFlag(config, { ...state, identity, logger });
    const clientUse = new ClientActivity(clock);
    const { isIdle = () => clientUse.isIdle } = surroundings;
    const awaitsAdmission = isNew(state) && identity.members.length > 1;
    await surroundings.history?.load(identity, awaitsAdmission);
    const raft = await startRaft(config, state, {
      ...surroundings,
      isIdle,
      awaitsAdmission,
      registry,
      onFatal: stop,
    });
    open.push(() => raft.close());
    const bootstrap = awaitsAdmission
      ? createBootstrap(config, { ...surroundings, raft, onFatal, onRemoved: () => follow.leave() })
      : undefined;
    open.push(async () => bootstrap?.close());
    const around = { ...surroundings, config, state, raft, clientUse, registry, metrics, onFatal };
    const onRemoved = (): void => {
      parts.leave();
      surroundings.onRemoved?.();
    };
    const follow = new MembershipFollower({ ...around, membership: state.membership, onRemoved });
    const parts: MemberParts = withBootstrapGate(
      openParts({
        ...around,
        driver: new StepDriver({ store, clock, defer: surroundings.defer }),
        onMembers: () => follow.membersChanged(),
        room: () => surroundings.disk.diskSpace(),
        random: seededRandom(randomSeed),
      }),
      { ...around, bootstrap },
    );
    open.push(async () => {
      await parts.close();
      await follow.close();
    });
    // If the system chooses the port, only the listener knows it. The URL is then published later.
    const { advertiseClientUrls } = config;
    if (!advertiseClientUrls.some(hasEphemeralPort)) parts.publish(advertiseClientUrls);
    await parts.start();
    follow.start();
    return assembleMember({ state, raft, registry, bootstrap, parts, follow }, surroundings);
  } catch (error) {
    if (isDamage(error)) store.distrustIndex();
    // The raft node closes the log. If there is no raft node yet, the log must be closed here.
    if (open.length === 1) open.push(() => state.log.close());
    for (const close of open.toReversed()) {
      await close().catch((why: unknown) => {
        logger.warn("failed to close a component of a member", { error: errorText(why) });
      });
    }
    throw error;
  }
}

function openStateWithMetrics(
  { authTokenTtlMs }: StoreConfig,
  {
    metrics,
    onFatal,
    segmentBytes,
    heldBytesMax,
    ...around
  }: MemberDependencies & { readonly metrics: StoreMetrics },
): Promise<OpenState> {
  return openState({
    ...around,
    onStorageError: onFatal,
    onFsync: (seconds, bytes) => {
      metrics.walFsyncSeconds.observe(seconds);
      metrics.walWriteBytes.increment(bytes);
      if (seconds >= SLOW_SYNC_SECONDS)
        around.logger.warn("slow fdatasync", { took: `${Math.round(seconds * 1_000)}ms`, bytes });
    },
    onWritten: (seconds) => metrics.backendCommitSeconds.observe(seconds),
    authTokenTtlMs,
    ...(segmentBytes === undefined ? {} : { segmentBytes }),
    ...(heldBytesMax === undefined ? {} : { heldBytesMax }),
  });
}

/**
 * Adds the service that answers bootstrap queries from members without data. If this member has no
 * data itself, it serves no other requests until it has joined.
 */
function withBootstrapGate(
  parts: MemberParts,
  {
    identity,
    history,
    bootstrap,
    raft,
    state,
  }: Pick<RunningMember, "raft" | "state" | "bootstrap"> &
    Pick<MemberDependencies, "identity" | "history">,
): MemberParts {
  const witness = createBootstrapService(identity, {
    isNew: (asking) => {
      if (!bootstrap || bootstrap.isOpen) return false;
      bootstrap.onQueryFrom(asking);
      return true;
    },
    handleRejoin: (id) => raft.handleRejoin(id),
    knowsMember: (id) => state.membership.hasPublished(id),
    mayLeave: (id) => state.membership.mayLeave(id),
    history,
  });
  const peerServices = [...parts.peerServices, witness];
  if (!bootstrap) return { ...parts, peerServices };
  return {
    ...parts,
    services: parts.services.map((service) => gateCalls(service, bootstrap)),
    peerServices,
    publish: (clientUrls) => void bootstrap.admitted.then(() => parts.publish(clientUrls)),
  };
}

function createBootstrap(
  config: StoreConfig,
  {
    raft,
    disk,
    ...around
  }: MemberDependencies & { readonly raft: RaftNode; readonly onRemoved: () => void },
): Bootstrap {
  return new Bootstrap({
    ...around,
    root: disk.root,
    mayHaveBegun: config.initialClusterState === "existing",
    onAdmitted: async (point) => {
      if (point.term > 0) await recordRejoinPoint(disk, point);
      raft.admit(point);
    },
    onRefused: () => recordRefusal(disk),
  });
}

async function startRaft(
  config: StoreConfig,
  state: OpenState,
  {
    identity,
    clock,
    logger,
    transport,
    ...around
  }: MemberDependencies & {
    readonly isIdle: () => boolean;
    readonly awaitsAdmission: boolean;
    readonly registry: MetricsRegistry;
  },
): Promise<RaftNode> {
  const raft = await startRaftNode(
    {
      nodeId: identity.memberId,
      heartbeatMs: config.heartbeatIntervalMs,
      electionMs: config.electionTimeoutMs,
      preVote: config.preVote,
      startsSlowly: config.initialElectionTickAdvance === false,
      snapshotCount: config.snapshotCount,
      catchUpEntries: config.snapshotCatchUpEntries,
      ...(around.idleFollowers ? { idleFollowers: around.idleFollowers } : {}),
      earlyCommitWrites: around.earlyCommitWrites,
      rejoinPoint: state.rejoinPoint,
      awaitsAdmission: around.awaitsAdmission,
    },
    {
      clock,
      random: seededRandom(around.randomSeed + 1),
      logger,
      storage: around.aroundLog?.(state.log) ?? state.log,
      transport,
      stateMachine: state.refillable,
      snapshotBytes: () => state.store.log.bytes,
      stateWriteMs: () => Math.max(state.medium.writingMs, state.store.reads.stalledMs),
      isStateBackedUp: () => state.medium.backlogBytes > BACKLOG_BYTES_MAX,
      isRemoved: (id) => state.membership.isRemoved(id),
      mayLeave: (id) => state.membership.mayLeave(id),
      isIdle: around.isIdle,
      observer: createRaftMetrics(around.registry, clock),
      defer: around.defer,
      afterCurrent: around.afterCurrent,
    },
  );
  raft.onFatal(around.onFatal); // Raft has already logged the error.
  return raft;
}

function assembleMember(
  {
    follow,
    ...opened
  }: Pick<RunningMember, "state" | "raft" | "parts" | "registry" | "bootstrap"> & {
    readonly follow: MembershipFollower;
  },
  { identity, logger, clock }: MemberDependencies,
): RunningMember {
  const { state, raft, parts, bootstrap } = opened;
  return {
    ...opened,
    handLeadershipOver: async () => {
      for (const id of state.membership.confState.voters) {
        if (id === identity.memberId || raft.status().role !== "leader") continue;
        const to = idText(id);
        try {
          await raft.transferLeadership(id);
          logger.info("leadership handed over", { to });
          // A peer that is paused has not heard from the new leader yet.
          await parts.pingVoters();
          await delay(clock, PASS_ON_MS);
        } catch (error) {
          logger.info("leadership not handed over", { to, error: errorText(error) });
        }
      }
    },
    close: async () => {
      await bootstrap?.close();
      await parts.close();
      await follow.close();
      await raft.close();
    },
    closeState: () => state.medium.close(),
  };
}
