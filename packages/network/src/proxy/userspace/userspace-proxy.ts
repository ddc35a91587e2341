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
import type { OnDemandTraffic } from "../on-demand-traffic.js";
import type { NodeNetwork, RuleChange, ServiceProxy } from "../service-proxy.js";
import type { ServiceRule } from "../service-rule.js";
import { Connections } from "./connections.js";
import { EndpointChoice } from "./endpoint-choice.js";
import type { Chosen, Front } from "./front.js";
import { listenFault } from "./listen-fault.js";
import { endpointsFor, type ListenPlace, placeKey, placesOf } from "./listen-places.js";
import { LocalAddresses } from "./local-addresses.js";
import { hostsOfNodePorts, type NodePortAddresses } from "./node-port-hosts.js";
import { type PodClaim, SocketLook } from "./pod-port-conflicts.js";
import { openTcpFront } from "./tcp-front.js";
import { openUdpFront } from "./udp-front.js";

/**
 * Delay between attempts to open an address. Short at first, because a pod may just be starting.
 */
const RETRY: BackoffPolicy = { firstMs: 100, maxMs: 5_000 };
/** Time in which a port stays free for the first pod of an on-demand service that needs it. */
const FREE_MS = 60_000;

interface Held {
  readonly rule: ServiceRule;
  readonly places: readonly ListenPlace[];
  readonly choice: EndpointChoice;
}

interface Stand {
  readonly place: ListenPlace;
  /** Key of the rule that owns this place. Undefined while the place changes its owner. */
  owner: string | undefined;
  front: Front | undefined;
  /** Use of this port by the pods of the service. */
  claim: PodClaim;
  /** Whether a pod of the service listened on all addresses, or ended before it could listen. */
  needsPort: boolean;
  /** End of the time in which the port stays free for the first pod of an on-demand service. */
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
   * Whether this proxy must listen at a place. Default: always. Otherwise another proxy serves the
   * remaining places.
   */
  readonly isOwn?: (place: ListenPlace) => boolean;
}

export interface UserspaceProxyDependencies {
  readonly clock: Clock;
  readonly random: Random;
  readonly logger: Logger;
  /** Connections to on-demand services. Default: these are refused while there is no endpoint. */
  readonly traffic?: OnDemandTraffic | undefined;
}

export class UserspaceProxy implements ServiceProxy {
  readonly name = "userspace";
  readonly #options: UserspaceProxyOptions;
  readonly #dependencies: UserspaceProxyDependencies;
  readonly #connections: Connections;
  readonly #addresses: LocalAddresses;
  /** Rules by their key. */
  readonly #held = new Map<string, Held>();
  /** Places by their key. */
  readonly #stands = new Map<string, Stand>();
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
    this.#connections = new Connections(() =>
      logger.warn("connection refused: too many connections"),
    );
  }

  apply(change: RuleChange): Promise<ReadonlyMap<string, string>> {
    return this.#mutex.run(() => this.#apply(change));
  }

  async close(): Promise<void> {
    this.#isClosed = true;
    this.#retry?.cancel();
    this.#connections.close();
    await this.#mutex.run(async () => {
      const fronts = [...this.#stands.values()].flatMap(({ front }) => front ?? []);
      await Promise.all(fronts.map((front) => front.close()));
      this.#stands.clear();
      await this.#addresses.close();
    });
  }

  async #apply({ set, removed, node }: RuleChange): Promise<ReadonlyMap<string, string>> {
    const isMoved = node.addresses.join() !== this.#node.addresses.join();
    this.#node = node;
    for (const key of removed) this.#held.delete(key);
    const hosts = hostsOfNodePorts(this.#options.nodePortAddresses, node);
    const hold = (key: string, rule: ServiceRule): void => {
      const choice = this.#held.get(key)?.choice ?? new EndpointChoice(this.#dependencies);
      const places = placesOf(rule, hosts).filter(this.#options.isOwn ?? (() => true));
      this.#held.set(key, { rule, choice, places });
    };
    for (const [key, rule] of set) hold(key, rule);
    if (isMoved) for (const [key, { rule }] of this.#held) hold(key, rule);
    await this.#addresses.follow([...this.#held.values()].map(({ rule }) => rule));
    this.#claimAll();
    this.#backoff.reset();
    const touched = [...(isMoved ? this.#held.keys() : set.keys())];
    for (const key of touched)
      for (const place of this.#held.get(key)?.places ?? [])
        this.#stands.get(placeKey(place))?.front?.changed();
    await this.#leavePorts(touched);
    await this.#settle();
    const [faults, reported] = [this.#faults(), this.#reportedFaults];
    this.#reportedFaults = faults;
    return new Map(
      [...faults].filter(([key, fault]) => set.has(key) || reported.get(key) !== fault),
    );
  }

  /** Assigns each place to a rule that needs it. The current owner keeps its place. */
  #claimAll(): void {
    for (const [name, stand] of this.#stands) {
      const owner = this.#held.get(stand.owner ?? "");
      if (!owner?.places.some((place) => placeKey(place) === name)) stand.owner = undefined;
    }
    for (const [key, { places }] of this.#held) {
      for (const place of places) {
        const name = placeKey(place);
        const stand = this.#stands.get(name) ?? {
          place,
          owner: key,
          front: undefined,
          claim: "none",
          needsPort: false,
          freeUntilMs: 0,
          fault: undefined,
        };
        stand.owner ??= key;
        this.#stands.set(name, stand);
      }
    }
  }

  /**
   * Closes the places whose port a starting pod may need. The proxy opens them again if the pod listens
   * at its own address only.
   */
  async #leavePorts(keys: Iterable<string>): Promise<void> {
    const look = this.#look();
    for (const key of keys) {
      const held = this.#held.get(key);
      for (const place of held?.places ?? []) {
        const stand = this.#stands.get(placeKey(place));
        if (!held || stand?.owner !== key || !stand.front) continue;
        await this.#updateClaim(stand, held.rule, look);
        if (isLeftToPod(stand, held.rule)) await closeFront(stand);
      }
    }
  }

  async #updateClaim(stand: Stand, rule: ServiceRule, look: SocketLook): Promise<void> {
    const before = stand.claim;
    stand.claim = await look.claim(stand.place, rule);
    if (rule.endpoints.length === 0) stand.needsPort ||= before === "starting";
    else if (stand.claim !== "starting") stand.needsPort = stand.claim === "everywhere";
    if (rule.endpoints.length > 0) stand.freeUntilMs = 0;
  }

  #look(): SocketLook {
    return new SocketLook([...this.#held.values()].map(({ rule }) => rule));
  }

  /** Closes the places that no rule needs, and opens the missing ones. */
  async #settle(): Promise<void> {
    this.#retry?.cancel();
    const closed: Promise<void>[] = [];
    for (const [name, { owner, front }] of this.#stands) {
      if (owner !== undefined) continue;
      this.#stands.delete(name);
      if (front) closed.push(front.close());
    }
    await Promise.all(closed);
    const missing = [...this.#stands.values()].filter(({ front }) => front === undefined);
    const look = this.#look();
    await Promise.all(missing.map((stand) => this.#open(stand, look)));
    if (this.#isClosed || missing.every(({ front }) => front !== undefined)) return;
    this.#retry = this.#dependencies.clock.schedule(this.#backoff.nextMs(), () => {
      void this.#mutex.run(async () => {
        this.#claimAll();
        await this.#settle();
      });
    });
  }

  async #open(stand: Stand, look: SocketLook): Promise<void> {
    if (this.#isClosed) return;
    const { place, owner = "" } = stand;
    const rule = this.#held.get(owner)?.rule;
    stand.fault = undefined;
    if (!rule) return;
    await this.#updateClaim(stand, rule, look);
    const { clock, traffic } = this.#dependencies;
    // Nobody else sees connections that go past the proxy.
    if (rule.isOnDemand && stand.claim === "everywhere" && (await look.isUsed(place)))
      traffic?.note(serviceText(owner));
    if (isLeftToPod(stand, rule) || clock.monotonicMs() < stand.freeUntilMs) return;
    const open = place.protocol === "UDP" ? openUdpFront : openTcpFront;
    try {
      stand.front = await open(place, {
        served: (client) => this.#served(stand, client),
        connections: this.#connections,
        clock,
      });
    } catch (error) {
      // The last pod of an on-demand service may still be ending.
      if (!stand.needsPort) stand.fault = listenFault(place, error);
    }
  }

  /** Frees the port for the first pod. Connections that wait already stay open. */
  #freePort(stand: Stand): void {
    const { clock } = this.#dependencies;
    if (clock.monotonicMs() < stand.freeUntilMs) return;
    stand.freeUntilMs = clock.monotonicMs() + FREE_MS;
    void this.#mutex.run(() => closeFront(stand));
  }

  #served(stand: Stand, client: string): Chosen {
    const { owner = "", place } = stand;
    const held = this.#held.get(owner);
    if (!held) return { endpoints: [], note: () => {} };
    const { rule, choice } = held;
    const open = endpointsFor(rule, place, { client, node: this.#node });
    const { traffic } = this.#dependencies;
    if (rule.isOnDemand && !rule.hasEndpoints && stand.needsPort) this.#freePort(stand);
    return {
      ...(rule.isOnDemand && traffic
        ? { enter: (socket) => traffic.enter(serviceText(owner), socket) }
        : {}),
      endpoints: choice.orderFor(client, open, rule.affinitySeconds),
      note: (endpoint) => choice.note(client, endpoint, rule.affinitySeconds),
    };
  }

  #faults(): ReadonlyMap<string, string> {
    const faults = new Map<string, string>();
    for (const [key, { rule, places }] of this.#held) {
      if (rule.protocol === "SCTP") faults.set(key, "Cannot forward SCTP without nftables");
      for (const place of places) {
        const stand = this.#stands.get(placeKey(place));
        const fault =
          stand?.owner === key
            ? stand.fault
            : `Cannot listen on ${place.address}:${place.port}/${place.protocol}: the service ${serviceText(stand?.owner)} already does`;
        if (fault !== undefined) faults.set(key, fault);
      }
    }
    return faults;
  }
}

/** Whether a pod listens at this place itself, or may do so soon. */
function isLeftToPod({ claim, needsPort }: Stand, { isOnDemand }: ServiceRule): boolean {
  // An on-demand service must not refuse clients while its first pod starts, if that is avoidable.
  return claim === "everywhere" || (claim === "starting" && (needsPort || !isOnDemand));
}

async function closeFront(stand: Stand): Promise<void> {
  const { front } = stand;
  stand.front = undefined;
  await front?.close();
}

/** `namespace/name` of the service in a rule's key. */
function serviceText(key = ""): string {
  return key.replace(/:.*/, "");
}
