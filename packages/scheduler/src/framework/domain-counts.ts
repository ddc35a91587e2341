/**
 * Adds up pods or their weights by topology domain. A domain is a topology key plus a node's value
 * for that key. Pure.
 */
import { LayeredCounts } from "./layered-counts.ts";
import type { CandidateNode } from "./plugin.ts";
import type { PodGroup } from "./pod-classes.ts";

export class DomainCounts {
  readonly #byKey = new Map<string, LayeredCounts>();
  #total = 0;

  /** Sum over all domains. */
  get total(): number {
    return this.#total;
  }

  /** Whether no pod was counted in any domain. */
  get isEmpty(): boolean {
    return this.#byKey.size === 0;
  }

  /**
   * Counts the pods of a group in the domains of their nodes, with the given weight. The result is
   * only valid until the pods change.
   */
  add(
    { pods }: PodGroup,
    { topologyKey, weight }: { readonly topologyKey: string; readonly weight: number },
  ): void {
    const { counts, total } = pods.countsBy(topologyKey);
    if (counts.size === 0) return;
    const domains = this.#byKey.get(topologyKey) ?? new LayeredCounts();
    this.#byKey.set(topologyKey, domains);
    domains.add(counts, weight);
    this.#total += total * weight;
  }

  /** Count in the node's domain for one topology key. */
  at({ node }: CandidateNode, topologyKey: string): number {
    const value = node.metadata.labels?.[topologyKey];
    return value === undefined ? 0 : (this.#byKey.get(topologyKey)?.get(value) ?? 0);
  }

  /** Sum over all domains to which the node belongs. */
  sumOverDomains(node: CandidateNode): number {
    let sum = 0;
    for (const topologyKey of this.#byKey.keys()) sum += this.at(node, topologyKey);
    return sum;
  }

  keys(): Iterable<string> {
    return this.#byKey.keys();
  }
}
