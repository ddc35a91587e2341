/**
 * Caches each node's filter results and scores for the next equivalent pod. A workload's pods
 * differ only in their names, and usually only one node changes between two such pods. A plugin is
 * cached only if it can compute a pod signature and judges by the node alone (see `PodSignature`).
 * Other plugins run every time. Nodes are identified by their index in the cluster's list, so that
 * a decision reads consecutive numbers. Pure.
 *
 * NM1 Nothing stays cached for a node after the node, its pods or its nominations change.
 */
import { BoundedMap } from "@sagong/base";
import type { Verdict } from "./run-filters.ts";
import type { CandidateNode, NodeScorer, Plugins, Refusal, PodSignature } from "./plugin.ts";
import { type PodInfo, priorityOf } from "./pod-info.ts";
import type { Victims } from "./preemption/victims.ts";
import { ReasonCounts, VerdictCounts } from "./refusals.ts";

/**
 * Maximum number of cached pod kinds. The least recently used kind is dropped. Each kind takes
 * about 50 bytes per node.
 */
const MAX_KINDS = 32;

export class EquivalenceCache {
  readonly #kinds = new BoundedMap<string, NodeVerdictCache>(MAX_KINDS);
  readonly #profiles = new WeakMap<Plugins, Signer>();
  #profileCount = 0;

  /** Returns the cached verdicts for pods of this kind. */
  getOrCreate(pod: PodInfo, plugins: Plugins, nodeCount: number): NodeVerdictCache {
    const sign = this.#profiles.get(plugins) ?? createPodSigner(plugins, ++this.#profileCount);
    this.#profiles.set(plugins, sign);
    const signature = sign(pod);
    const known = this.#kinds.get(signature) ?? new NodeVerdictCache(nodeCount);
    // The most recently used kind is the last in the map.
    this.#kinds.set(signature, known);
    return known;
  }

  /**
   * Drops all verdicts about a node, because the node, its pods or its nominations have changed.
   */
  forget(slot: number): void {
    for (const known of this.#kinds.values()) known.forget(slot);
  }

  /** Drops everything, because the indexes now belong to other nodes. */
  clear(): void {
    this.#kinds.clear();
  }
}

const UNKNOWN = 0;
const FITS = 1;
/** Refused, but evicting pods may help. */
const CROWDED = 2;
const HOPELESS = 3;

interface VictimSearch {
  readonly find: (node: CandidateNode) => Victims | Refusal;
  /** Whether disruption budgets still allow these victims. */
  readonly holds: (victims: Victims) => boolean;
}

export class NodeVerdictCache {
  readonly #states: Uint8Array;
  readonly #verdicts: (Verdict | undefined)[] = [];
  /** Refusal counts over all cached nodes. */
  readonly refused: VerdictCounts = new VerdictCounts();
  readonly #victims: (Victims | Refusal | undefined)[] = [];
  #budgetsVersion = 0;
  /** Counts of the reasons why preemption does not help, over the nodes where that is known. */
  readonly hopeless: ReasonCounts = new ReasonCounts();
  /** Sums of the scores that do not depend on other nodes. NaN if unknown. */
  readonly #sums: Float64Array;
  /** Raw scores of the other plugins, by the plugin's position among the scoring plugins. */
  readonly #scores = new Map<number, Float64Array>();

  constructor(nodeCount: number) {
    this.#states = new Uint8Array(nodeCount);
    this.#sums = new Float64Array(nodeCount).fill(Number.NaN);
  }

  /** The node's first refusal. Calls `judge` if it is unknown. */
  verdict(
    node: CandidateNode,
    slot: number,
    judge: (node: CandidateNode) => Verdict | undefined,
  ): Verdict | undefined {
    if (this.#states[slot] === UNKNOWN) this.setVerdict(slot, judge(node));
    return this.#verdicts[slot];
  }

  /** Stores the verdict for a node that has none yet. */
  setVerdict(slot: number, verdict: Verdict | undefined): void {
    this.#verdicts[slot] = verdict;
    this.#states[slot] = stateOf(verdict);
    if (verdict) this.refused.addVerdict(verdict);
  }

  isRefused(slot: number): boolean {
    return (this.#states[slot] ?? UNKNOWN) >= CROWDED;
  }

  /** Whether the node was refused for a reason that evicting pods may solve. */
  isResolvable(slot: number): boolean {
    return this.#states[slot] === CROWDED;
  }

  /** Whether the node was refused for a reason that evicting pods cannot solve. */
  isUnresolvable(slot: number): boolean {
    return this.#states[slot] === HOPELESS;
  }

  get crowdedCount(): number {
    return this.refused.resolvableCount;
  }

  /** Index of the n-th node for which `isResolvable` is true, counted from 0. */
  resolvableSlotAt(index: number): number {
    let left = index;
    return this.#states.findIndex((state) => state === CROWDED && left-- === 0);
  }

  sum(slot: number, make: () => number): number {
    const known = this.#sums[slot] ?? Number.NaN;
    if (!Number.isNaN(known)) return known;
    const sum = make();
    this.#sums[slot] = sum;
    return sum;
  }

  /**
   * Scores of the nodes. Only calculates unknown ones. `place`: position of the plugin among the
   * scoring plugins.
   */
  scores(
    place: number,
    scorer: NodeScorer,
    nodes: readonly CandidateNode[],
    slots: readonly number[],
  ): number[] {
    const all = this.#scores.get(place) ?? new Float64Array(this.#sums.length).fill(Number.NaN);
    this.#scores.set(place, all);
    return nodes.map((node, i) => {
      const slot = slots[i] ?? 0;
      const known = all[slot] ?? Number.NaN;
      if (!Number.isNaN(known)) return known;
      const score = scorer.score(node);
      all[slot] = score;
      return score;
    });
  }

  /** The pods that must be evicted so that the pod fits, or the reason why that does not help. */
  victims(node: CandidateNode, slot: number, { find, holds }: VictimSearch): Victims | Refusal {
    const known = this.#victims[slot];
    if (known && (isRefusal(known) || holds(known))) return known;
    const found = find(node);
    this.#victims[slot] = found;
    if (isRefusal(found)) this.hopeless.add(found);
    return found;
  }

  /**
   * Drops all victims if the disruption budgets have changed, because the choice of victims depends
   * on them.
   */
  invalidateStaleVictims(budgetsVersion: number): void {
    if (budgetsVersion === this.#budgetsVersion) return;
    this.#budgetsVersion = budgetsVersion;
    this.#victims.fill(undefined);
    this.hopeless.clear();
  }

  forget(slot: number): void {
    const [verdict, victims] = [this.#verdicts[slot], this.#victims[slot]];
    if (verdict) this.refused.removeVerdict(verdict);
    if (victims && isRefusal(victims)) this.hopeless.remove(victims);
    this.#states[slot] = UNKNOWN;
    this.#verdicts[slot] = undefined;
    this.#victims[slot] = undefined;
    this.#sums[slot] = Number.NaN;
    for (const scores of this.#scores.values()) scores[slot] = Number.NaN;
  }
}

function stateOf(verdict: Verdict | undefined): number {
  if (!verdict) return FITS;
  return verdict.refusal.resolvable ? CROWDED : HOPELESS;
}

export function isRefusal(found: Victims | Refusal): found is Refusal {
  return "reasons" in found;
}

export function isCacheable<P extends PodSignature>(
  plugin: P,
): plugin is P & Required<PodSignature> {
  return plugin.isLocal === true && plugin.sign !== undefined;
}

type Signer = (pod: PodInfo) => string;

/**
 * Creates a profile's signature function. Two pods have the same signature if the cached plugins
 * treat them alike and their priorities are equal. Equal priority means that they can evict the
 * same pods.
 */
function createPodSigner({ filters, scores }: Plugins, profile: number): Signer {
  const signs = new Set(
    [...filters, ...scores].flatMap((one) => (isCacheable(one) ? one.sign : [])),
  );
  const all = [...signs];
  return (pod) => `${profile} ${priorityOf(pod.pod)}\n${all.map((sign) => sign(pod)).join("\n")}`;
}
