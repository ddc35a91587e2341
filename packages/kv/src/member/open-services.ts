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
import type { Access } from "../authentication/access.ts";
import type { Fairness } from "../fairness/open-fairness.ts";
import { createFollowService } from "../follow/follow-service.ts";
import type { Follower } from "../follow/follower.ts";
import { guardCopy } from "../follow/guard-copy.ts";
import type { Integrity } from "../integrity/open-integrity.ts";
import { createElectionService } from "../locks/election-service.ts";
import { createLockService } from "../locks/lock-service.ts";
import { gateCalls } from "../rpc/gate-calls.ts";
import { guardMethods } from "../rpc/guard-methods.ts";
import { intercept, type InterceptorDependencies } from "../rpc/interceptors.ts";
import {
  createAuthService,
  createClusterService,
  createKvService,
  createLeaseService,
  createMaintenanceService,
} from "./services.ts";
import { SlowRequestLog } from "../rpc/slow-request-log.ts";
import type { KvRequests } from "./kv-requests.ts";
import type { LeaseRequests } from "./lease-requests.ts";
import { takeTurns } from "../rpc/take-turns.ts";
import { WatchBudget } from "../rpc/watch-budget.ts";
import { createWatchService } from "../rpc/watch-service.ts";
import type { Upkeep } from "../upkeep/open-upkeep.ts";
import type { AuthRequests } from "./auth-requests.ts";
import type { GuardedKeyAccess } from "./guarded-key-access.ts";
import type { MaintenanceRequests } from "./maintenance-requests.ts";
import { createMonitorService } from "./monitor-service.ts";
import type { BackgroundTasks } from "./open-background.ts";
import type { Consensus } from "./open-consensus.ts";
import type { Leases } from "./open-leases.ts";
import type { HeaderFactory } from "./response-headers.ts";
import type { MemberContext } from "./surroundings.ts";

interface ServiceParts {
  readonly kv: KvRequests;
  readonly lease: LeaseRequests;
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
  readonly priorityService: ServiceImplementation;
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
    takeTurns(createMonitorService(context, parts), fairness),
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
      parts.priorityService,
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
