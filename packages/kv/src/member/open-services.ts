/**
 * Opens a member's etcd services, with a guard in front of every method, and its peer services.
 * Locks and elections are clients of the other services, with the permissions of their callers.
 */
import {
  createHealthService,
  createMemoryChannel,
  type ServerCall,
  type ServiceImplementation,
} from "@sagong/rpc";
import type { Access } from "../authentication/access.js";
import type { Fairness } from "../fairness/open-fairness.js";
import { createFollowService } from "../follow/follow-service.js";
import type { Follower } from "../follow/follower.js";
import { guardCopy } from "../follow/guard-copy.js";
import type { Integrity } from "../integrity/open-integrity.js";
import { createElectionService } from "../locks/election-service.js";
import { createLockService } from "../locks/lock-service.js";
import { gateCalls } from "../rpc/gate-calls.js";
import { guardMethods } from "../rpc/guard-methods.js";
import { intercept, type InterceptorDependencies } from "../rpc/interceptors.js";
import {
  createAuthService,
  createClusterService,
  createKvService,
  createLeaseService,
  createMaintenanceService,
} from "../rpc/services.js";
import { SlowRequestLog } from "../rpc/slow-request-log.js";
import type { KvApi, LeaseApi } from "../rpc/store-api.js";
import { takeTurns } from "../rpc/take-turns.js";
import { WatchBudget } from "../rpc/watch-budget.js";
import { createWatchService } from "../rpc/watch-service.js";
import type { Upkeep } from "../upkeep/open-upkeep.js";
import type { AuthRequests } from "./auth-requests.js";
import type { GuardedKeyAccess } from "./guarded-key-access.js";
import type { MaintenanceRequests } from "./maintenance-requests.js";
import type { BackgroundTasks } from "./open-background.js";
import type { Consensus } from "./open-consensus.js";
import type { Leases } from "./open-leases.js";
import type { HeaderFactory } from "./response-headers.js";
import type { MemberContext } from "./surroundings.js";

interface ServiceParts {
  readonly kv: KvApi;
  readonly lease: LeaseApi;
  readonly maintenance: MaintenanceRequests;
  readonly users: AuthRequests;
  readonly access: Access;
  readonly fairness: Fairness;
  readonly guard: GuardedKeyAccess | undefined;
  readonly header: HeaderFactory;
  readonly consensus: Consensus;
  readonly background: BackgroundTasks;
  readonly leases: Leases;
  readonly upkeep: Upkeep;
  readonly integrity: Integrity;
  readonly follower: Follower;
  readonly isLearner: () => boolean;
  readonly isDamaged: () => boolean;
  /** Aborted when the member closes. */
  readonly signal: AbortSignal;
}

export interface Services {
  /** The services of the client port. */
  readonly services: readonly ServiceImplementation[];
  /** The services of the peer port, in addition to raft's own service. */
  readonly peerServices: readonly ServiceImplementation[];
}

/**
 * Allowance for gRPC overhead on top of the request size limit. Also used as the size of a watch
 * fragment. etcd does the same.
 */
export const GRPC_OVERHEAD_BYTES: number = 512 * 1024;

/**
 * Heap budget for watches and streams of callers who cannot access guarded keys, as a share of the
 * state's heap limit. It is their own, so they cannot exhaust the main one.
 */
const PLAIN_WATCH_SHARE = 1 / 4;

/** Begins with the words of etcd's line. */
const SLOW_CALL = "request stats: request took too long";

export function openServices(context: MemberContext, parts: ServiceParts): Services {
  const { clock, clientUse, isServing } = context;
  const { maintenance, integrity, leases, guard, follower, fairness } = parts;
  const { startup } = parts.consensus;
  const edge = interceptorDependenciesOf(context, parts);
  const limitMs = context.config.warningUnaryRequestMs;
  const slowCalls = new SlowRequestLog({ ...edge, message: SLOW_CALL, limitMs });
  const isClosedTo =
    guard &&
    ((call: Parameters<GuardedKeyAccess["keysForbiddenTo"]>[0]) => !!guard.keysForbiddenTo(call));
  const { limitBytes } = parts.upkeep.quota.heap;
  const usual = new WatchBudget(limitBytes);
  const plain = new WatchBudget(limitBytes * PLAIN_WATCH_SHARE);
  const budgetOf = (call: ServerCall): WatchBudget => (isClosedTo?.(call) ? plain : usual);
  const addGuard = (service: ServiceImplementation): ServiceImplementation =>
    intercept(guardMethods(service, { ...parts, startup, isClosedTo }), {
      ...edge,
      clientUse,
      slowCalls,
      budgetOf,
      clients: fairness.clients,
    });
  const basic = [
    createKvService(parts.kv),
    takeTurns(createLeaseService(parts.lease), fairness),
    takeTurns(createClusterService(maintenance), fairness),
    takeTurns(createMaintenanceService(maintenance), fairness),
    takeTurns(createAuthService(parts.users), fairness),
    watchService(context, parts, budgetOf),
    createFollowService(follower, parts.header),
  ].map((service) => addGuard(guardCopy(service, follower, context.config.follow)));
  const queues = { ...context, channel: createMemoryChannel(basic, { clock }) };
  const services = [
    ...basic,
    ...[createLockService(queues), createElectionService(queues)].map(addGuard),
  ];
  return {
    services: [
      ...services.map((service) => (integrity.gate ? gateCalls(service, integrity.gate) : service)),
      createHealthService(isServing, { clock }),
    ],
    peerServices: [
      leases.service,
      createClusterService(maintenance),
      integrity.service,
      parts.upkeep.service,
    ].map((service) => intercept(service, edge)),
  };
}

function interceptorDependenciesOf(
  { config, registry, clock, logger, onFatal }: MemberContext,
  { consensus, signal }: ServiceParts,
): InterceptorDependencies {
  return {
    timesRequests: config.metrics !== "basic",
    leader: consensus.presence,
    metrics: registry,
    clock,
    logger,
    // Errors are ignored during shutdown, because the database closes before the last requests end.
    onUnreadable: (error) => {
      if (!signal.aborted) onFatal(error);
    },
  };
}

function watchService(
  { config, state, clientUse, clock, random, metrics }: MemberContext,
  { header, background, guard, access, consensus, fairness }: ServiceParts,
  budgetOf: (call: ServerCall) => WatchBudget,
): ServiceImplementation {
  const { watchable, store } = state;
  return createWatchService({
    watchable,
    sessions: clientUse.watchSessions,
    events: metrics.watchEvents,
    revision: () => store.revision,
    header,
    startup: consensus.startup,
    wakeCatchUp: () => background.catchUp.wake(),
    clock,
    random,
    progressNotifyIntervalMs: config.watchProgressNotifyIntervalMs,
    fragmentBytes: config.maxRequestBytes + GRPC_OVERHEAD_BYTES,
    closedTo: (call) => guard?.keysForbiddenTo(call),
    oldestRevisionOf: (call) => guard?.compactionOf(call)?.revision ?? 0,
    budgetOf,
    access,
    fairness,
  });
}
