/**
 * Limits how fast unready nodes lose their pods. If a single node fails, the error is probably in
 * that node. If many fail together, the error is probably in the network or the control plane, and
 * moving their pods would make it worse. The rules are those of kube-controller-manager's
 * handleDisruption:
 *
 *   nodes of the zone           rate at which nodes lose their pods
 *   most are ready              `ratePerSecond`
 *   55 % or more are unready    `secondaryRatePerSecond`; 0 in zones of up to 50 nodes
 *   none is ready               `ratePerSecond`: the zone is lost, other zones have room
 *   none is ready in any zone   0, and evictions that have begun are cancelled
 *
 * Pure: the state only changes by the observations that are passed in.
 *
 * EP1 A ready node is never in `#admitted`.
 * EP2 While no node is ready, `#admitted` is empty.
 */

export interface EvictionRates {
  /** Nodes per second and zone that may lose their pods. */
  readonly ratePerSecond: number;
  /** The eviction rate for a large zone in which most nodes are unready. */
  readonly secondaryRatePerSecond: number;
  /** Zones with more nodes than this are large. */
  readonly largeZoneNodes: number;
  /** Fraction of unready nodes at which a zone counts as disrupted. */
  readonly disruptedShare: number;
}

/** Defaults of kube-controller-manager. */
export const EVICTION_RATE_DEFAULTS: EvictionRates = {
  ratePerSecond: 0.1,
  secondaryRatePerSecond: 0.01,
  largeZoneNodes: 50,
  disruptedShare: 0.55,
};

export interface NodeHealth {
  readonly uid: string;
  readonly zone: string;
  readonly isReady: boolean;
  /** Whether the node is ignored in the state of its zone (label exclude-disruption). */
  readonly isExcluded: boolean;
}

/**
 * A zone needs at least this many unready nodes to count as disrupted, regardless of their
 * fraction.
 */
const DISRUPTED_NODES_LEAST = 3;
/**
 * Minimum time that a node must be unready before its pods are evicted. Leases are renewed every 10
 * s, so nodes that fail together are detected up to 10 s apart. The wait reveals whether other
 * nodes have failed too.
 */
const SETTLE_MS = 10_000;

interface Zone {
  /** Time between evictions from two nodes. Infinite if no node may lose its pods. */
  intervalMs: number;
  /**
   * Accumulated time credit, normally at most one interval. Corresponds to a rate limiter with a
   * burst of 1.
   */
  savedMs: number;
}

export class EvictionRateLimiter {
  readonly #rates: EvictionRates;
  readonly #zones = new Map<string, Zone>();
  /** The time at which each node became unready, by node UID, earliest first. */
  readonly #unready = new Map<string, number>();
  readonly #admitted = new Set<string>();
  #isNoneReady = false;
  #observedMs: number | undefined;

  constructor(rates: EvictionRates) {
    this.#rates = rates;
  }

  /** Whether no node at all is ready. The error may then be in the control plane. */
  get isNoneReady(): boolean {
    return this.#isNoneReady;
  }

  /** Whether the node may get a NoExecute taint, which evicts its pods. */
  isAdmitted(uid: string): boolean {
    return this.#admitted.has(uid);
  }

  /** Updates the state with all nodes as they are at `nowMs`. */
  observe(nodes: readonly NodeHealth[], nowMs: number): void {
    const elapsedMs = nowMs - (this.#observedMs ?? nowMs);
    this.#observedMs = nowMs;
    const counts = countByZone(nodes);
    const counted = [...counts.values()].filter(({ ready, unready }) => ready + unready > 0);
    this.#isNoneReady = counted.length > 0 && counted.every(({ ready }) => ready === 0);
    for (const name of this.#zones.keys()) if (!counts.has(name)) this.#zones.delete(name);
    for (const [name, zone] of counts) {
      const perSecond = this.#isNoneReady ? 0 : this.#rateOf(zone);
      this.#setEvictionRate(name, { intervalMs: 1000 / perSecond, elapsedMs });
    }
    this.#trackUnreadyNodes(nodes, nowMs);
    if (this.#isNoneReady) this.#admitted.clear();
    else if (this.#unready.size > 0) this.#admit(nodes, nowMs);
  }

  #rateOf({ ready, unready }: ZoneCounts): number {
    const { ratePerSecond, secondaryRatePerSecond, largeZoneNodes, disruptedShare } = this.#rates;
    const size = ready + unready;
    const isDisrupted =
      ready > 0 && unready >= DISRUPTED_NODES_LEAST && unready / size >= disruptedShare;
    if (!isDisrupted) return ratePerSecond;
    return size > largeZoneNodes ? secondaryRatePerSecond : 0;
  }

  /**
   * Sets a zone's eviction rate. After a rate change, the next node is admitted immediately only if
   * the old rate would have admitted it.
   */
  #setEvictionRate(
    name: string,
    { intervalMs, elapsedMs }: { readonly intervalMs: number; readonly elapsedMs: number },
  ): void {
    const zone = this.#zones.get(name);
    if (!zone) {
      this.#zones.set(name, { intervalMs, savedMs: Number.isFinite(intervalMs) ? intervalMs : 0 });
      return;
    }
    // More than one interval is only saved if several intervals passed since the last observation.
    const limitMs = Math.max(zone.intervalMs, elapsedMs);
    zone.savedMs = Math.min(zone.savedMs + elapsedMs, limitMs);
    if (zone.intervalMs === intervalMs) return;
    zone.savedMs = zone.savedMs >= zone.intervalMs ? intervalMs : 0;
    zone.intervalMs = intervalMs;
  }

  #trackUnreadyNodes(nodes: readonly NodeHealth[], nowMs: number): void {
    const unready = new Set(nodes.filter(({ isReady }) => !isReady).map(({ uid }) => uid));
    for (const uid of this.#unready.keys()) {
      if (unready.has(uid)) continue;
      this.#unready.delete(uid);
      this.#admitted.delete(uid);
    }
    // While no node is ready, the waiting times are reset. They restart for all nodes when the
    // first node recovers.
    for (const uid of unready) {
      if (this.#isNoneReady || !this.#unready.has(uid)) this.#unready.set(uid, nowMs);
    }
  }

  #admit(nodes: readonly NodeHealth[], nowMs: number): void {
    const zones = new Map(nodes.map((node) => [node.uid, this.#zones.get(node.zone)]));
    for (const [uid, sinceMs] of this.#unready) {
      const zone = zones.get(uid);
      if (!zone || this.#admitted.has(uid) || nowMs - sinceMs < SETTLE_MS) continue;
      if (zone.savedMs < zone.intervalMs) continue;
      zone.savedMs -= zone.intervalMs;
      this.#admitted.add(uid);
    }
  }
}

interface ZoneCounts {
  ready: number;
  unready: number;
}

/** Counts the nodes per zone. A zone whose nodes are all excluded is present with zero nodes. */
function countByZone(nodes: readonly NodeHealth[]): ReadonlyMap<string, ZoneCounts> {
  const zones = new Map<string, ZoneCounts>();
  for (const { zone, isReady, isExcluded } of nodes) {
    const counts = zones.getOrInsert(zone, { ready: 0, unready: 0 });
    if (isExcluded) continue;
    if (isReady) counts.ready++;
    else counts.unready++;
  }
  return zones;
}
