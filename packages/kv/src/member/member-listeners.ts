/** The listeners of a daemon: for peers, for clients over gRPC and HTTP, and for metrics. */
import type { Clock, Logger } from "@sagong/base";
import type { RaftStatus, RpcTransport } from "@sagong/raft";
import {
  createHealthService,
  createMemoryChannel,
  createReflectionServices,
  FileDescriptorProto,
  JsonGateway,
  type ServiceImplementation,
  type UnauthenticatedLimits,
} from "@sagong/rpc";
import type { StoreConfig } from "../config/store-config.ts";
import { FILE_DESCRIPTORS } from "../gen/file-descriptors.ts";
import type { AcceptSocket } from "../http/gateway-socket.ts";
import { createHttpHandler, type HttpHandlerOptions } from "../http/http-handler.ts";
import { nodeProfiles } from "../http/profiles.ts";
import { WebAccess } from "../http/cors-and-host-whitelist.ts";
import type { OpenTls } from "../tls/open-tls.ts";
import { hideWhileWaiting } from "./hide-while-waiting.ts";
import { listen, type Listener, type ListenerOptions, NO_TRAFFIC } from "./listen-on-urls.ts";
import type { RunningMember } from "./member.ts";
import { GRPC_OVERHEAD_BYTES } from "./open-services.ts";

export interface MemberTls {
  readonly client: OpenTls | undefined;
  readonly peer: OpenTls | undefined;
}

interface MemberListenersOptions {
  readonly config: StoreConfig;
  readonly clock: Clock;
  readonly logger: Logger;
  readonly member: RunningMember;
  readonly transport: RpcTransport;
  readonly tls: MemberTls;
  readonly status: () => RaftStatus;
  readonly isAlive: () => boolean;
  readonly onFatal: (error: unknown) => void;
  /** Undefined if browsers may not use the JSON gateway over WebSockets. */
  readonly acceptWebsocket: AcceptSocket | undefined;
}

/** Messages between members contain whole batches of entries. */
const PEER_MESSAGE_BYTES_MAX = 512 * 1024 * 1024;
/**
 * Limits for callers that have not yet shown which cluster they belong to. They have no reason to
 * send large messages, because snapshots are sent in parts of 64 KiB.
 */
const PEER_STRANGERS: UnauthenticatedLimits = {
  requestBytesMax: 1024 * 1024,
  unfinishedBytesMax: 32 * 1024 * 1024,
};
/** Each member needs only a few connections. */
const PEER_CONNECTIONS_MAX = 1_024;
/** A crashed machine leaves its connections open. gRPC's default would keep them for two hours. */
const PEER_KEEPALIVE = { silenceMs: 30_000, answerMs: 30_000 };
/** Minimum time between two log lines about refused connections. */
const FULL_LOG_PAUSE_MS = 60_000;

const FILES: readonly Uint8Array[] = FILE_DESCRIPTORS.map((text) => Buffer.from(text, "base64"));

const NOWHERE: Listener = {
  urls: [],
  traffic: () => NO_TRAFFIC,
  close: () => Promise.resolve(),
};

type SharedOptions = Pick<ListenerOptions, "transport" | "reusesPort" | "onFull">;

/** A listener that is not open yet has no URLs, and `close` does nothing. */
export class MemberListeners {
  peer: Listener = NOWHERE;
  client: Listener = NOWHERE;
  http: Listener = NOWHERE;
  metrics: Listener = NOWHERE;

  /** If it rejects, the listeners that are already open remain open. */
  async open(options: MemberListenersOptions): Promise<void> {
    const { config, clock, logger, member, tls } = options;
    const { listenClientHttpUrls = [], maxRequestBytes } = config;
    const shared: SharedOptions = {
      transport: config.transport,
      reusesPort: config.socketReusePort,
      onFull: createLimitWarning({ clock, logger }),
    };
    const source: HttpHandlerOptions = {
      source: member.parts.http,
      metrics: member.registry,
      logger,
      variables: () => debugVariables(options.status()),
    };
    const http = { ...source, client: clientHttpHandler(options) };
    this.peer = await listenToPeers(options, shared);
    this.client = await listenToClients(options, shared, http);
    this.http = await listen({
      ...shared,
      urls: listenClientHttpUrls,
      tls: tls.client?.server,
      flag: "listen-client-http-urls",
      services: [],
      http: createHttpHandler(http),
      maxRequestBytes,
    });
    this.metrics = await listen({
      ...shared,
      urls: config.listenMetricsUrls,
      tls: tls.client?.server,
      flag: "listen-metrics-urls",
      services: [],
      http: createHttpHandler({ ...source, metricsAccess: http.client.access }),
      maxRequestBytes,
    });
  }
}

function listenToPeers(
  { config, clock, member, transport, tls, isAlive }: MemberListenersOptions,
  shared: SharedOptions,
): Promise<Listener> {
  // Peers use this service to measure the duration of a call.
  const health = createHealthService(isAlive, { clock });
  return listen({
    ...shared,
    urls: config.listenPeerUrls,
    tls: tls.peer?.server,
    flag: "listen-peer-urls",
    services: [transport.service, health, ...member.parts.peerServices],
    maxRequestBytes: PEER_MESSAGE_BYTES_MAX,
    connectionsMax: PEER_CONNECTIONS_MAX,
    keepalive: PEER_KEEPALIVE,
    strangers: PEER_STRANGERS,
  });
}

async function listenToClients(
  { config, member, tls, onFatal }: MemberListenersOptions,
  shared: SharedOptions,
  http: HttpHandlerOptions,
): Promise<Listener> {
  const { listenClientUrls, listenClientHttpUrls = [] } = config;
  const open = (): Promise<Listener> =>
    listen({
      ...shared,
      streamsMax: config.maxConcurrentStreams,
      keepalive: config.grpcKeepalive,
      urls: listenClientUrls,
      tls: tls.client?.server,
      flag: "listen-client-urls",
      isPrivate: config.guardedPrefix !== undefined,
      services: [...member.parts.services, ...createReflectionServices(FILES)],
      ...(listenClientHttpUrls.length > 0 ? {} : { http: createHttpHandler(http) }),
      maxRequestBytes: config.maxRequestBytes + GRPC_OVERHEAD_BYTES,
    });
  const clients = await open();
  const { bootstrap } = member;
  // If the system chose the port, reopening the listener would give it a different port.
  const isHidden = bootstrap && !listenClientUrls.some(({ port }) => port === 0);
  return isHidden ? hideWhileWaiting(clients, { bootstrap, listen: open, onFatal }) : clients;
}

function clientHttpHandler({
  config,
  clock,
  member,
  acceptWebsocket,
}: MemberListenersOptions): NonNullable<HttpHandlerOptions["client"]> {
  const { enableGrpcGateway = true, enablePprof, maxRequestBytes } = config;
  // Base64 makes the data a third larger.
  const maxMessageBytes = 2 * maxRequestBytes + GRPC_OVERHEAD_BYTES;
  return {
    gateway: enableGrpcGateway
      ? createJsonGateway(member.parts.services, {
          clock,
          maxMessageBytes,
          callsMax: config.maxConcurrentStreams,
        })
      : undefined,
    ...(acceptWebsocket ? { sockets: { accept: acceptWebsocket, maxMessageBytes } } : {}),
    access: new WebAccess(config),
    profiles: enablePprof ? nodeProfiles(clock) : undefined,
  };
}

function createJsonGateway(
  services: readonly ServiceImplementation[],
  {
    clock,
    ...limits
  }: {
    readonly clock: Clock;
    readonly maxMessageBytes: number;
    readonly callsMax: number | undefined;
  },
): JsonGateway {
  return new JsonGateway({
    files: () => FILES.map((bytes) => FileDescriptorProto.decode(bytes)),
    channel: createMemoryChannel(services, { clock }),
    ...limits,
  });
}

/**
 * Logs that the maximum number of connections is reached. It does so only occasionally, so that a
 * flood of connections does not fill the log.
 */
function createLimitWarning({
  clock,
  logger,
}: {
  readonly clock: Clock;
  readonly logger: Logger;
}): (connections: number) => void {
  let toldMs = Number.NEGATIVE_INFINITY;
  let turnedAway = 0;
  return (connections) => {
    turnedAway++;
    const nowMs = clock.monotonicMs();
    if (nowMs - toldMs < FULL_LOG_PAUSE_MS) return;
    logger.warn("too many connections: idle ones are closed, and new ones are refused", {
      connections,
      turnedAway,
    });
    toldMs = nowMs;
    turnedAway = 0;
  };
}

/**
 * The values of `/debug/vars`, in the format of Go's expvar. Only values that have the same meaning
 * here are included.
 */
function debugVariables(raft: RaftStatus): Readonly<Record<string, unknown>> {
  const { heapTotal, heapUsed, rss } = process.memoryUsage();
  return {
    memstats: { Alloc: heapUsed, Sys: rss, HeapAlloc: heapUsed, HeapSys: heapTotal },
    "raft.status": {
      id: raft.nodeId.toString(16),
      term: raft.term,
      commit: raft.commitIndex,
      applied: raft.appliedIndex,
      lead: (raft.leaderId ?? 0n).toString(16),
      raftState: `State${raft.role.charAt(0).toUpperCase()}${raft.role.slice(1)}`,
    },
  };
}
