/**
 * Service proxy without support from the kernel. This process listens on each address of the
 * services and forwards every connection itself. It needs no privileges, except for ports below
 * 1024, and works on every platform of Node.js. Each connection costs two sockets. Endpoints see
 * this machine's address as the client, or the pod's address for pods on loopback.
 *
 *   U1  An address stays open when rules change. It is only closed when no rule needs it any more.
 *   U2  Only the client, the endpoint or the end of the proxy closes a connection.
 *   U3  An address that cannot be opened is tried again until it works or no rule needs it any more.
 */
import {
  type Clock,
  type Logger,
  type Random,
  type Timer,
  Mutex,
  Backoff,
  type BackoffPolicy,
} from "@sagong/base";
import type { OnDemandTraffic } from "../on-demand-traffic.ts";
import type { NodeNetwork, RuleChange, ServiceProxy } from "../service-proxy.ts";
import type { ServiceRule } from "../service-rule.ts";
import { Connections } from "./connections.ts";
import { EndpointPicker } from "./endpoint-choice.ts";
import type { ChosenEndpoints, Frontend } from "./front.ts";
import { describeListenError } from "./listen-fault.ts";
import {
  endpointsFor,
  type ListenAddress,
  listenAddressKey,
  listenAddressesOf,
} from "./listen-places.ts";
import { LocalAddresses } from "./local-addresses.ts";
import { hostsOfNodePorts, type NodePortAddresses } from "./node-port-hosts.ts";
import { type PodClaim, SocketSnapshot } from "./pod-port-conflicts.ts";
import { openTcpFrontend } from "./tcp-front.ts";
import { openUdpFrontend } from "./udp-front.ts";

/**
 * Delay between attempts to open an address. Short at first, because a pod may just be starting.
 */
const RETRY: BackoffPolicy = { firstMs: 100, maxMs: 5_000 };
/**
 * Defines how long a port stays free for an on-demand service's first pod, if the pod needs that
 * port.
 */
const FREE_MS = 60_000;
/** Each change reads all rules. A pause per rule keeps the share of CPU time constant. */
const REST_MS_PER_RULE = 0.25;
/** kube-proxy's default for the same pause. */
const MAX_REST_MS = 1_000;

interface ServedRule {
  readonly rule: ServiceRule;
  readonly places: readonly ListenAddress[];
  readonly choice: EndpointPicker;
}

interface Listener {
  readonly place: ListenAddress;
  /** Key of the rule that owns this address and port. Undefined while the owner changes. */
  owner: string | undefined;
  front: Frontend | undefined;
  /** Use of this port by the pods of the service. */
  claim: PodClaim;
  /** Whether a pod of the service listened on all addresses, or ended before it could listen. */
  needsPort: boolean;
  /** The port stays free for an on-demand service's first pod until this time. */
  freeUntilMs: number;
  fault: string | undefined;
}

export interface UserspaceProxyOptions {
  readonly nodePortAddresses: NodePortAddresses;
  /**
   * Ranges of service addresses that must be added to this machine (Linux, root). Empty if the
   * machine already has them.
   */
  readonly ownRanges: readonly string[];
  /** Name for everything that the proxy creates on the machine while it runs. */
  readonly tableName: string;
  /**
   * Whether this proxy must listen on an address and port. Another proxy serves the rest. Default:
   * always true.
   */
  readonly isOwn?: (place: ListenAddress) => boolean;
}

export interface UserspaceProxyDependencies {
  readonly clock: Clock;
  readonly random: Random;
  readonly logger: Logger;
  /**
   * Tracks connections to on-demand services. Without this option, such connections are refused
   * while there is no endpoint.
   */
  readonly traffic?: OnDemandTraffic | undefined;
}

export class UserspaceProxy implements ServiceProxy {
  readonly name = "userspace";
  readonly #options: UserspaceProxyOptions;
  readonly #dependencies: UserspaceProxyDependencies;
  readonly #connections: Connections;
  readonly #addresses: LocalAddresses;
  /** Rules by their key. */
  readonly #rules = new Map<string, ServedRule>();
  /** Listeners by `listenAddressKey`. */
  readonly #listeners = new Map<string, Listener>();
  /** Reported problems by rule key. */
  #reportedFaults: ReadonlyMap<string, string> = new Map();
  #node: NodeNetwork = { addresses: [], podRanges: [] };
  readonly #mutex = new Mutex();
  #retry: Timer | undefined;
  readonly #backoff = new Backoff(RETRY);
  #isClosed = false;

  constructor(options: UserspaceProxyOptions, dependencies: UserspaceProxyDependencies) {
    this.#options = options;
    this.#dependencies = dependencies;
    const { logger } = dependencies;
    const { ownRanges: ranges, tableName: interfaceName } = options;
    this.#addresses = new LocalAddresses({ ranges, interfaceName }, logger);
    this.#connections = new Connections(logger);
  }

  get restMs(): number {
    return Math.min(this.#rules.size * REST_MS_PER_RULE, MAX_REST_MS);
  }

  apply(change: RuleChange): Promise<ReadonlyMap<string, string>> {
    return this.#mutex.run(() => this.#apply(change));
  }

  async close(): Promise<void> {
    this.#isClosed = true;
    this.#retry?.cancel();
    this.#connections.close();
    await this.#mutex.run(async () => {
      const fronts = [...this.#listeners.values()].flatMap(({ front }) => front ?? []);
      await Promise.all(fronts.map((front) => front.close()));
      this.#listeners.clear();
      await this.#addresses.close();
    });
  }

  async #apply({ set, removed, node }: RuleChange): Promise<ReadonlyMap<string, string>> {
    const isMoved = node.addresses.join() !== this.#node.addresses.join();
    this.#node = node;
    for (const key of removed) this.#rules.delete(key);
    const hosts = hostsOfNodePorts(this.#options.nodePortAddresses, node);
    const setRule = (key: string, rule: ServiceRule): void => {
      const choice = this.#rules.get(key)?.choice ?? new EndpointPicker(this.#dependencies);
      const places = listenAddressesOf(rule, hosts).filter(this.#options.isOwn ?? (() => true));
      this.#rules.set(key, { rule, choice, places });
    };
    for (const [key, rule] of set) setRule(key, rule);
    if (isMoved) for (const [key, { rule }] of this.#rules) setRule(key, rule);
    await this.#addresses.syncAddresses([...this.#rules.values()].map(({ rule }) => rule));
    this.#assignListeners();
    this.#backoff.reset();
    const touched = [...(isMoved ? this.#rules.keys() : set.keys())];
    for (const key of touched)
      for (const place of this.#rules.get(key)?.places ?? [])
        this.#listeners.get(listenAddressKey(place))?.front?.dropStaleFlows();
    await this.#releasePortsForPods(touched);
    await this.#reconcile();
    const [faults, reported] = [this.#errorsByRule(), this.#reportedFaults];
    this.#reportedFaults = faults;
    return new Map(
      [...faults].filter(([key, fault]) => set.has(key) || reported.get(key) !== fault),
    );
  }

  /** Assigns each listener to a rule that needs it. A current owner keeps its listener. */
  #assignListeners(): void {
    for (const [name, listener] of this.#listeners) {
      const owner = this.#rules.get(listener.owner ?? "");
      if (!owner?.places.some((place) => listenAddressKey(place) === name))
        listener.owner = undefined;
    }
    for (const [key, { places }] of this.#rules) {
      for (const place of places) {
        const name = listenAddressKey(place);
        const listener = this.#listeners.get(name) ?? {
          place,
          owner: key,
          front: undefined,
          claim: "none",
          needsPort: false,
          freeUntilMs: 0,
          fault: undefined,
        };
        listener.owner ??= key;
        this.#listeners.set(name, listener);
      }
    }
  }

  /**
   * Closes the listeners whose port a starting pod may need. The proxy reopens them if the pod
   * listens only on its own address.
   */
  async #releasePortsForPods(keys: Iterable<string>): Promise<void> {
    const sockets = this.#snapshot();
    for (const key of keys) {
      const served = this.#rules.get(key);
      for (const place of served?.places ?? []) {
        const listener = this.#listeners.get(listenAddressKey(place));
        if (!served || listener?.owner !== key || !listener.front) continue;
        await this.#updateClaim(listener, served.rule, sockets);
        if (isReservedForPod(listener, served.rule)) await closeFrontend(listener);
      }
    }
  }

  async #updateClaim(
    listener: Listener,
    rule: ServiceRule,
    sockets: SocketSnapshot,
  ): Promise<void> {
    const before = listener.claim;
    listener.claim = await sockets.findPodClaim(listener.place, rule);
    if (rule.endpoints.length === 0) listener.needsPort ||= before === "starting";
    else if (listener.claim !== "starting") listener.needsPort = listener.claim === "everywhere";
    if (rule.endpoints.length > 0) listener.freeUntilMs = 0;
  }

  #snapshot(): SocketSnapshot {
    return new SocketSnapshot([...this.#rules.values()].map(({ rule }) => rule));
  }

  /** Closes the listeners that no rule needs, and opens the missing ones. */
  async #reconcile(): Promise<void> {
    this.#retry?.cancel();
    const closed: Promise<void>[] = [];
    for (const [name, { owner, front }] of this.#listeners) {
      if (owner !== undefined) continue;
      this.#listeners.delete(name);
      if (front) closed.push(front.close());
    }
    await Promise.all(closed);
    const missing = [...this.#listeners.values()].filter(({ front }) => front === undefined);
    const sockets = this.#snapshot();
    await Promise.all(missing.map((listener) => this.#open(listener, sockets)));
    if (this.#isClosed || missing.every(({ front }) => front !== undefined)) return;
    this.#retry = this.#dependencies.clock.schedule(this.#backoff.nextMs(), () => {
      void this.#mutex.run(async () => {
        this.#assignListeners();
        await this.#reconcile();
      });
    });
  }

  async #open(listener: Listener, sockets: SocketSnapshot): Promise<void> {
    if (this.#isClosed) return;
    const { place, owner = "" } = listener;
    const rule = this.#rules.get(owner)?.rule;
    listener.fault = undefined;
    if (!rule) return;
    await this.#updateClaim(listener, rule, sockets);
    const { clock, traffic } = this.#dependencies;
    // Connections that bypass the proxy must be recorded as use here.
    if (
      rule.isOnDemand &&
      listener.claim === "everywhere" &&
      (await sockets.hasDirectConnection(place))
    )
      traffic?.recordUse(serviceNameOf(owner));
    if (isReservedForPod(listener, rule) || clock.monotonicMs() < listener.freeUntilMs) return;
    const open = place.protocol === "UDP" ? openUdpFrontend : openTcpFrontend;
    try {
      listener.front = await open(place, {
        served: (client) => this.#chooseEndpoints(listener, client),
        connections: this.#connections,
        clock,
      });
    } catch (error) {
      // The last pod of an on-demand service may still be ending.
      if (!listener.needsPort) listener.fault = describeListenError(place, error);
    }
  }

  /** Frees the port for the first pod. Connections that are already waiting stay open. */
  #freePort(listener: Listener): void {
    const { clock } = this.#dependencies;
    if (clock.monotonicMs() < listener.freeUntilMs) return;
    listener.freeUntilMs = clock.monotonicMs() + FREE_MS;
    void this.#mutex.run(() => closeFrontend(listener));
  }

  #chooseEndpoints(listener: Listener, client: string): ChosenEndpoints {
    const { owner = "", place } = listener;
    const served = this.#rules.get(owner);
    if (!served) return { endpoints: [], note: () => {} };
    const { rule, choice } = served;
    const open = endpointsFor(rule, place, { client, node: this.#node });
    const { traffic } = this.#dependencies;
    if (rule.isOnDemand && !rule.hasEndpoints && listener.needsPort) this.#freePort(listener);
    return {
      ...(rule.isOnDemand && traffic
        ? { enter: (socket) => traffic.enter(serviceNameOf(owner), socket) }
        : {}),
      ...choice.choose(client, open, rule),
    };
  }

  #errorsByRule(): ReadonlyMap<string, string> {
    const faults = new Map<string, string>();
    for (const [key, { rule, places }] of this.#rules) {
      if (rule.protocol === "SCTP") faults.set(key, "Cannot forward SCTP without nftables");
      if (rule.coversAllPorts && !this.#options.isOwn)
        faults.set(key, "Cannot forward all ports without nftables: only the listed ports answer");
      for (const place of places) {
        const listener = this.#listeners.get(listenAddressKey(place));
        const fault =
          listener?.owner === key
            ? listener.fault
            : `Cannot listen on ${place.address}:${place.port}/${place.protocol}: the service ${serviceNameOf(listener?.owner)} already does`;
        if (fault !== undefined) faults.set(key, fault);
      }
    }
    return faults;
  }
}

/** Whether a pod itself listens on this address and port, or may do so soon. */
function isReservedForPod({ claim, needsPort }: Listener, { isOnDemand }: ServiceRule): boolean {
  // If possible, an on-demand service keeps listening while its first pod starts.
  return claim === "everywhere" || (claim === "starting" && (needsPort || !isOnDemand));
}

async function closeFrontend(listener: Listener): Promise<void> {
  const { front } = listener;
  listener.front = undefined;
  await front?.close();
}

/** `namespace/name` of the service in a rule's key. */
function serviceNameOf(key = ""): string {
  return key.replace(/:.*/, "");
}
