/**
 * Runs a member as a daemon: member.ts on a real directory with the system's time, and with sockets
 * for peers, clients and metrics. This module makes no decisions about requests.
 *
 * The member starts first, then the listeners. If the start fails, everything that is open is
 * closed. To stop, the listeners refuse new requests and finish the running ones. Then leadership
 * is transferred to a peer, and raft and the state are closed.
 */
import { existsSync } from "node:fs";
import { join } from "node:path";
import { type Clock, errorText, ETCD_API_VERSION, type Logger } from "@sagong/base";
import {
  heapLimitBytes,
  loadNativeCrc32c,
  memoryLimitBytes,
  registerFileMetrics,
  registerProcessMetrics,
} from "@sagong/base/real";
import type { RaftStatus, RpcTransport } from "@sagong/raft";
import { type Channel, createMemoryChannel, type ServiceImplementation } from "@sagong/rpc";
import { readJwtKeys } from "../authentication/jwt-keys.ts";
import { type NameService, withDiscoveredMembers } from "../cluster/discover-members.ts";
import { FROM_ETCD } from "../cluster/history.ts";
import { type ClusterIdentity, idText } from "../cluster/identity.ts";
import { MemberHistory } from "../cluster/member-history.ts";
import type { StoreConfig } from "../config/store-config.ts";
import { hasEphemeralPort, type StoreUrl } from "../config/store-url.ts";
import { fenceEtcd } from "../disk/etcd-fence.ts";
import type { MemberDisk } from "../disk/member-disk.ts";
import { holdsEtcdFiles, nodeMemberDisk, TAKEOVER_FOLDER } from "../disk/node-member-disk.ts";
import type { EtcdSource } from "../follow/etcd-source.ts";
import { registerEventLoopLag } from "../http/event-loop-lag.ts";
import type { AcceptSocket } from "../http/gateway-socket.ts";
import { registerNetworkMetrics } from "../http/network-metrics.ts";
import { limitsForMemory } from "../mvcc/store-limits.ts";
import { WorkerJobThread } from "../state/worker-job-thread.ts";
import { openTls } from "../tls/open-tls.ts";
import { type RunningMember, startMember } from "./member.ts";
import { MemberListeners, type MemberTls } from "./member-listeners.ts";
import { connectPeer, createRaftTransport, findIdentity } from "./peer-connections.ts";

export interface StoreDependencies {
  readonly clock: Clock;
  readonly logger: Logger;
  /** Seed of election timeouts and lease ids. Must be a safe integer. */
  readonly randomSeed: number;
  /** Aborts a start that is waiting for other members. To stop a running store, call `close`. */
  readonly signal?: AbortSignal | undefined;
  /** The storage of the member. Default: the folder in its settings. */
  readonly disk?: MemberDisk;
  /** The part of V8's heap that this member may use. Default: all of it. */
  readonly heapBytes?: number;
  /** The memory that this member may use, which limits its caches. Default: the same share as of the heap. */
  readonly memoryBytes?: number;
  /**
   * Allows browsers to use the JSON gateway over WebSockets. The store has no WebSocket library of
   * its own.
   */
  readonly acceptWebsocket?: AcceptSocket;
  /** Resolves names for `discoverySrv`. Default: the system's resolver. */
  readonly names?: NameService;
  /** Whether the member runs in etcd's place, so that etcd may be started on its directory by mistake. */
  readonly replacesEtcd?: boolean;
  /** Returns the URL at which a peer's URL is reached, such as that of a test's relay. */
  readonly routePeer?: ((url: string) => string) | undefined;
}

export interface RunningStore {
  /** URLs of the listeners. They contain the actual port if the port in the settings was 0. */
  readonly clientUrls: readonly string[];
  readonly peerUrls: readonly string[];
  readonly metricsUrls: readonly string[];
  /** The services of the client port, for another transport in the same process. */
  services(): readonly ServiceImplementation[];
  /** Returns a channel to this member without a socket. The caller closes it. */
  memoryChannel(): Channel;
  status(): RaftStatus;
  /** `listener` is called once if the member stops itself. The caller must still call `close`. */
  onFatal(listener: (error: unknown) => void): () => void;
  close(): Promise<void>;
}

/**
 * Starts a member. Resolves when it is listening, possibly before there is a leader. Rejects with
 * `DataDirError`, `ListenError`, `TlsFileError`, or the error of damaged storage. The messages are
 * for the operator.
 */
export async function startStore(
  config: StoreConfig,
  dependencies: StoreDependencies,
): Promise<RunningStore> {
  if (!dependencies.disk && isDirectoryOfEtcd(config)) {
    // Imported late: most members never see etcd's files.
    const { takeOver } = await import("../takeover/take-over.ts");
    await takeOver(config, dependencies);
  }
  const store = new Store(await withDiscoveredMembers(config, dependencies), dependencies);
  try {
    await store.start();
    return store;
  } catch (error) {
    await store.close();
    throw error;
  }
}

/** The disk refuses etcd's files in all other cases. */
function isDirectoryOfEtcd({ dataDir, follow }: StoreConfig): boolean {
  const member = join(dataDir, "member");
  if (!holdsEtcdFiles(member)) return false;
  if (existsSync(join(member, TAKEOVER_FOLDER))) return true;
  return !follow && !existsSync(join(member, "identity.json"));
}

/** Maximum time for running calls to finish when the member closes. */
const CLOSE_GRACE_MS = 3_000;
/**
 * Grace period for running calls after the member learns that it was removed. Requests that were on
 * their way to the leader at that point will get no answer from this member.
 */
const LAST_CALLS_MS = 300;

class Store implements RunningStore {
  readonly #config: StoreConfig;
  readonly #clock: Clock;
  #logger: Logger;
  readonly #randomSeed: number;
  readonly #disk: MemberDisk;
  readonly #history: MemberHistory;
  readonly #heapBytes: number;
  readonly #memoryBytes: number;
  readonly #signal: AbortSignal | undefined;
  readonly #acceptWebsocket: AcceptSocket | undefined;
  readonly #routePeer: StoreDependencies["routePeer"];
  readonly #fatalListeners = new Set<(error: unknown) => void>();
  readonly #listeners = new MemberListeners();
  #member: RunningMember | undefined;
  #jobThread: WorkerJobThread | undefined;
  #source: EtcdSource | undefined;
  #stopLagGauges: (() => void) | undefined;
  #isReady = false;
  #fatal: { readonly error: unknown } | undefined;
  #closed: Promise<void> | undefined;

  constructor(config: StoreConfig, dependencies: StoreDependencies) {
    const {
      clock,
      logger,
      randomSeed,
      disk = nodeMemberDisk(config.dataDir, config.walDir),
    } = dependencies;
    // In-memory members skip the native checksum library, to start faster.
    const error = dependencies.disk ? undefined : loadNativeCrc32c();
    if (error) logger.info("checksums are computed in JavaScript, which is slower", { error });
    this.#config = config;
    this.#clock = clock;
    this.#logger = logger;
    this.#routePeer = dependencies.routePeer;
    this.#acceptWebsocket = dependencies.acceptWebsocket;
    this.#randomSeed = randomSeed;
    this.#disk = disk;
    this.#history = new MemberHistory(disk, ({ originId }) => {
      if (dependencies.disk) return undefined;
      // Release 0.3.0 recorded no origin.
      const isFromEtcd =
        originId === FROM_ETCD || existsSync(join(disk.root, "member", TAKEOVER_FOLDER));
      return isFromEtcd || dependencies.replacesEtcd ? fenceEtcd(disk.root) : undefined;
    });
    this.#heapBytes = dependencies.heapBytes ?? heapLimitBytes();
    this.#memoryBytes =
      dependencies.memoryBytes ??
      memoryLimitBytes() * Math.min(1, this.#heapBytes / heapLimitBytes());
    this.#signal = dependencies.signal;
  }

  get clientUrls(): readonly string[] {
    return this.#listeners.client.urls;
  }

  get peerUrls(): readonly string[] {
    return this.#listeners.peer.urls;
  }

  get metricsUrls(): readonly string[] {
    return this.#listeners.metrics.urls;
  }

  services(): readonly ServiceImplementation[] {
    return this.#requireStarted(this.#member).parts.services;
  }

  memoryChannel(): Channel {
    return createMemoryChannel(this.services(), { clock: this.#clock });
  }

  status(): RaftStatus {
    return this.#requireStarted(this.#member).raft.status();
  }

  onFatal(listener: (error: unknown) => void): () => void {
    if (this.#fatal) listener(this.#fatal.error);
    else this.#fatalListeners.add(listener);
    return () => {
      this.#fatalListeners.delete(listener);
    };
  }

  async start(): Promise<void> {
    const config = this.#config;
    const disk = this.#disk;
    const clock = this.#clock;
    const tls = this.#openTls();
    const { authToken } = config;
    const jwtKeys = authToken?.kind === "jwt" ? await readJwtKeys(authToken) : undefined;
    const peers = {
      config,
      tls: tls.peer,
      clock,
      logger: this.#logger,
      routePeer: this.#routePeer,
    };
    await this.#openSource();
    const identity = await findIdentity(disk, { ...peers, signal: this.#signal });
    const logger = this.#logger.with({ member: idText(identity.memberId) });
    this.#logger = logger;
    const transport = createRaftTransport(identity, { ...peers, logger }, this.#history);
    this.#jobThread = new WorkerJobThread(clock, logger);
    const member = await startMember(config, {
      identity,
      disk,
      transport,
      history: this.#history,
      connectPeer: (peer) => connectPeer(peer, peers),
      clock,
      logger,
      randomSeed: this.#randomSeed,
      heapBytes: this.#heapBytes,
      storeLimits: limitsForMemory(this.#memoryBytes, this.#heapBytes),
      jobThread: this.#jobThread,
      jwtKeys,
      certificates: () => [tls.client, tls.peer].flatMap((side) => side?.expiries() ?? []),
      source: this.#source,
      afterCurrent: (callback) => process.nextTick(callback),
      defer: setImmediate,
      onRemoved: () => this.#closeClientPorts(),
      onFatal: (error) => this.#fail(error),
      isServing: () => this.#fatal === undefined && this.#closed === undefined,
    });
    this.#member = member;
    this.#registerMetrics(member, { identity, transport });
    await this.#listeners.open({
      config,
      clock,
      logger,
      member,
      transport,
      tls,
      status: () => this.status(),
      isAlive: () => this.#fatal === undefined,
      onFatal: (error) => this.#fail(error),
      acceptWebsocket: this.#acceptWebsocket,
    });
    member.bootstrap?.start();
    this.#markReady(member, identity);
  }

  close(): Promise<void> {
    this.#closed ??= this.#close();
    return this.#closed;
  }

  /** Connects to the etcd of `--follow`, and copies it if this member has no data yet. */
  async #openSource(): Promise<void> {
    const config = this.#config;
    if (!config.follow) return;
    // Imported late: most members follow no etcd.
    const { EtcdSource } = await import("../follow/etcd-source.ts");
    const { makeFirstCopy } = await import("../follow/first-copy.ts");
    const around = { clock: this.#clock, logger: this.#logger };
    this.#source = new EtcdSource(config.follow, { ...around, dataDir: config.dataDir });
    await makeFirstCopy(config, this.#source, { ...around, signal: this.#signal });
  }

  #openTls(): MemberTls {
    const { clientTls, peerTls, tlsProtocol: protocol, ...config } = this.#config;
    const owner = { protocol, clock: this.#clock, logger: this.#logger };
    const clientHosts = hostsOf(config.listenClientUrls, config.advertiseClientUrls);
    const peerHosts = hostsOf(config.listenPeerUrls, config.initialAdvertisePeerUrls);
    return {
      client: clientTls && openTls(clientTls, "client", { ...owner, hosts: clientHosts }),
      peer: peerTls && openTls(peerTls, "peer", { ...owner, hosts: peerHosts }),
    };
  }

  #registerMetrics(
    { registry }: RunningMember,
    {
      identity,
      transport,
    }: { readonly identity: ClusterIdentity; readonly transport: RpcTransport },
  ): void {
    this.#stopLagGauges = registerEventLoopLag(registry);
    registerProcessMetrics(registry, this.#clock);
    registerFileMetrics(registry);
    const tellRoundTrip = registerNetworkMetrics(registry, {
      memberId: identity.memberId,
      clients: () => this.#listeners.client.traffic(),
      peers: () => this.#listeners.peer.traffic(),
      sentToPeers: () => transport.sent,
    });
    transport.onRoundTrip(tellRoundTrip);
  }

  #markReady({ parts }: RunningMember, { clusterId }: ClusterIdentity): void {
    const { name, advertiseClientUrls } = this.#config;
    if (advertiseClientUrls.some(hasEphemeralPort)) {
      const schemes = new Set(advertiseClientUrls.map(schemeOf));
      parts.publish(this.clientUrls.filter((url) => schemes.has(schemeOf(url))));
    }
    this.#isReady = true;
    this.#logger.info("enabled capabilities for version", { clusterVersion: ETCD_API_VERSION });
    const fields = {
      name,
      cluster: idText(clusterId),
      clientUrls: this.clientUrls.join(","),
      peerUrls: this.peerUrls.join(","),
    };
    this.#logger.info("serving client traffic", fields);
    // Scripts wait for etcd's line, and then expect a leader and a complete list of members.
    void parts.whenReady().then(() => {
      if (this.#closed === undefined) this.#logger.info("ready to serve client requests", fields);
    });
  }

  /** Stops in this order: new requests, running requests, leadership, raft, state. */
  async #close(): Promise<void> {
    const alive = this.#fatal === undefined;
    const graceMs = alive ? CLOSE_GRACE_MS : 0;
    // A failed leader cannot transfer leadership. Close the peer port first, because followers keep
    // forwarding writes while the leader is reachable.
    const peerClosed = alive ? undefined : this.#listeners.peer.close(0);
    await Promise.all([peerClosed, this.#listeners.client.close(graceMs)]);
    await this.#listeners.http.close(0);
    await this.#listeners.metrics.close(0);
    this.#stopLagGauges?.();
    if (alive) await this.#member?.handLeadershipOver();
    await this.#member?.close();
    await this.#jobThread?.close();
    await this.#source?.close();
    if (alive) await this.#listeners.peer.close(0);
    await this.#member?.closeState().catch((error: unknown) => {
      // If a disk error has stopped the member, the database cannot be flushed either. The first
      // error has the reason.
      if (alive) throw error;
      this.#logger.warn("failed to close the database", { error: errorText(error) });
    });
    // After a failed start, the caller reports the error.
    if (this.#isReady) this.#logger.info("stopped");
  }

  /**
   * Closes the ports, so that new clients use another member. Running calls to a removed member end
   * with an error.
   */
  #closeClientPorts(): void {
    this.#logger.info("this member was removed: its clients must use other members");
    const { client, http } = this.#listeners;
    Promise.all([client, http].map((listener) => listener.close(LAST_CALLS_MS))).catch(
      (error: unknown) => this.#fail(error),
    );
  }

  #fail(error: unknown): void {
    if (this.#fatal) return;
    this.#fatal = { error };
    for (const listener of this.#fatalListeners) listener(error);
  }

  #requireStarted<T>(part: T | undefined): T {
    if (part === undefined) throw new Error("Cannot use the store: it has not started");
    return part;
  }
}

/** Returns the host names without ports and brackets. */
function hostsOf(listening: readonly StoreUrl[], advertised: readonly string[]): readonly string[] {
  const others = advertised.map((url) => new URL(url).hostname.replace(/^\[|\]$/g, ""));
  return [...listening.map(({ host }) => host), ...others];
}

function schemeOf(url: string): string {
  return new URL(url).protocol;
}
