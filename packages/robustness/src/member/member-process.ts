/**
 * One process of a member, from its start to its end: the real parts (`startMember`) on a
 * simulated disk, network and clock. All input comes through its gate. When the gate is dead, the
 * process does nothing any more.
 *
 *     starting ─▶ serving ─▶ closing ─▶ ended          a kill or a failure leads to the end from
 *     anywhere
 *
 * The process ends in an orderly way (after SIGTERM, or like the daemon after a fatal error), or it
 * is killed.
 */
import { createLogger, errorText, type Logger, seededRandom } from "@sagong/base";
import type { StoreConfig } from "@sagong/kv";
import {
  type ClusterIdentity,
  startMember,
  type RunningMember,
  findExistingCluster,
  hasIdentity,
  identityOf,
  type MemberIdentity,
  type StoreLimits,
} from "@sagong/kv/parts";
import { type LogStorage, RpcTransport, type IdleFollowerLimits } from "@sagong/raft";
import { type Channel, createHealthService } from "@sagong/rpc";
import type { SimulatedDisk } from "../disk/simulated-disk.ts";
import type { Network } from "../network/network.ts";
import type { Host } from "../network/network-node.ts";
import { ProcessGate } from "../world/process-gate.ts";
import type { SimulatedWorld } from "../world/simulated-world.ts";
import type { MemberClock } from "./member-clock.ts";
import { nodeOf } from "./member-config.ts";
import { ReadMeter } from "./read-meter.ts";
import { createSimulatedJobThread, type SimulatedJobThread } from "./simulated-job-thread.ts";

export interface MemberProcessOptions {
  readonly name: string;
  readonly config: StoreConfig;
  readonly onIdentity: (identity: ClusterIdentity) => void;
  readonly world: SimulatedWorld;
  readonly network: Network;
  readonly disk: SimulatedDisk;
  readonly clock: MemberClock;
  readonly randomSeed: number;
  readonly segmentBytes: number;
  readonly heldBytesMax: number;
  readonly storeLimits: StoreLimits;
  /** If set, appends are delayed with these limits, and the member reports that no client uses it. */
  readonly idleFollowers: IdleFollowerLimits | undefined;
  readonly earlyCommitWrites: number | undefined;
  readonly aroundLog: ((log: LogStorage) => LogStorage) | undefined;
  /** Called when the process has written a line to its log. */
  readonly onLogLine: () => void;
}

/** Time for running calls to finish during a shutdown, as in the daemon. */
const CLOSE_GRACE_MS = 3_000;
const CLOSE_LOOK_MS = 100;
/** The cost of one slice of a large request. Simulated slices are tiny, so each key stands for hundreds. */
export const SLICE_MS = 2;

export class MemberProcess {
  readonly gate: ProcessGate;
  readonly reads: ReadMeter;
  readonly #options: MemberProcessOptions;
  readonly #host: Host;
  readonly #logger: Logger;
  #composed: RunningMember | undefined;
  #jobThread: SimulatedJobThread | undefined;
  #fatal: { readonly error: unknown } | undefined;
  #isClosing = false;

  constructor(options: MemberProcessOptions) {
    const { world, network, name } = options;
    this.#options = options;
    this.gate = new ProcessGate(world);
    this.reads = new ReadMeter(this.gate);
    this.#host = network.enter(name, this.gate);
    this.#logger = createLogger("info", (record) => {
      const { level, message, fields } = record;
      const text = (): string =>
        [`${level}: ${message}`, ...Object.entries(fields).map(([key, v]) => `${key}=${v}`)].join(
          " ",
        );
      world.trace.addWithoutDigest({ kind: "process", who: name, text });
      options.onLogLine();
    });
  }

  get composed(): RunningMember | undefined {
    return this.#composed;
  }

  get waitsForSlowJob(): boolean {
    return this.#jobThread?.isInSlowCall() ?? false;
  }

  get isClosing(): boolean {
    return this.#isClosing || this.#fatal !== undefined;
  }

  get fatal(): { readonly error: unknown } | undefined {
    return this.#fatal;
  }

  /** Resolves when the member serves. Rejects if it refuses to start. Never settles if it is killed. */
  async start(onFatal: () => void): Promise<void> {
    const { config, randomSeed, segmentBytes, heldBytesMax, storeLimits } = this.#options;
    const { aroundLog, idleFollowers } = this.#options;
    const clock = this.#options.clock.of(this.gate);
    const logger = this.#logger;
    const connectPeer = ({ peerUrls: [url = ""] }: MemberIdentity): Channel =>
      this.#connect(nodeOf(url));
    const disk = this.#options.disk.mount(this.reads);
    // In an existing cluster, a member without data gets its identity from the other members, as in
    // the daemon.
    const isKnown = config.initialClusterState !== "existing" || (await hasIdentity(disk));
    const identity = isKnown
      ? await identityOf(config, disk)
      : await findExistingCluster(config, { connectPeer, clock, logger });
    this.#options.onIdentity(identity);
    const transport = new RpcTransport(
      {
        clusterId: identity.clusterId,
        nodeId: identity.memberId,
        url: identity.members.find(({ id }) => id === identity.memberId)?.peerUrls[0] ?? "",
        peers: identity.members
          .filter(({ id }) => id !== identity.memberId)
          .map(({ id, peerUrls }) => ({ nodeId: id, url: peerUrls[0] ?? "" })),
      },
      { clock, logger, connect: (url) => this.#connect(nodeOf(url)) },
    );
    this.#jobThread = createSimulatedJobThread(clock, seededRandom(randomSeed));
    const composed = await startMember(config, {
      identity,
      disk,
      transport,
      connectPeer,
      clock,
      logger,
      randomSeed,
      afterCurrent: (callback) => process.nextTick(callback),
      defer: (callback) => this.gate.defer(callback),
      onFatal: (error) => {
        if (this.#fatal) return;
        this.#fatal = { error };
        this.gate.defer(onFatal);
      },
      isServing: () => this.#fatal === undefined && !this.#isClosing,
      segmentBytes,
      heldBytesMax,
      storeLimits,
      jobThread: this.#jobThread,
      earlyCommitWrites: this.#options.earlyCommitWrites,
      ...(idleFollowers ? { idleFollowers, isIdle: () => true } : {}),
      ...(aroundLog ? { aroundLog } : {}),
    });
    this.#composed = composed;
    this.#chargeVisitedKeys(composed);
    this.reads.longestBlockedMs = 0; // Nobody waits for a member that is starting.
    if (this.#fatal) throw this.#fatal.error;
    // Peers measure their round trips with this service.
    const health = createHealthService(() => this.#fatal === undefined, { clock });
    this.#host.listen("peer", [transport.service, health, ...composed.parts.peerServices]);
    this.#host.listen("client", composed.parts.services);
    composed.bootstrap?.start();
  }

  #chargeVisitedKeys({ state }: RunningMember): void {
    const { operations, limits } = state.store;
    let charged = operations.visitedKeys;
    this.gate.takeWorkMs = () => {
      const keys = operations.visitedKeys - charged;
      charged += keys;
      return SLICE_MS * Math.floor(keys / limits.sliceKeys);
    };
  }

  /** Closes everything in the daemon's order. Never resolves if the process is killed in the meantime. */
  async close(): Promise<void> {
    if (this.#isClosing) return;
    this.#isClosing = true;
    const isAlive = this.#fatal === undefined;
    if (!isAlive) this.#host.closePort("peer");
    await this.#finishCalls(isAlive ? CLOSE_GRACE_MS : 0);
    this.#host.closePort("client");
    if (isAlive) await this.#composed?.handLeadershipOver();
    await this.#composed?.close();
    this.#host.closePort("peer");
    await this.#composed?.closeState().catch((error: unknown) => {
      if (isAlive) throw error;
      this.#logger.warn("failed to close the database", { error: errorText(error) });
    });
  }

  /** Refuses new calls, and waits for the open calls of clients. */
  async #finishCalls(graceMs: number): Promise<void> {
    this.#host.refuse("client");
    for (let waitedMs = 0; waitedMs < graceMs; waitedMs += CLOSE_LOOK_MS) {
      if (this.#host.openCalls("client") === 0) return;
      await new Promise<void>((resolve) => this.gate.after(CLOSE_LOOK_MS, resolve));
    }
  }

  #connect(server: string): Channel {
    const { name: client, network } = this.#options;
    const clock = this.#options.clock.of(this.gate);
    return network.channel({ client, server, port: "peer", clock });
  }
}
