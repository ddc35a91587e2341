/**
 * Counts the reasons why nodes refuse a pod. The counts are updated with each verdict, because
 * there may be thousands of nodes and the next equivalent pod gets the same message. Pure.
 */
import type { Verdict } from "./run-filters.ts";
import type { FilterPlugin, Refusal } from "./plugin.ts";

/** The total number of nodes, and the number of nodes for each reason. */
export interface CountedReasons {
  readonly nodeCount: number;
  readonly reasons: ReadonlyMap<string, number>;
}

export class ReasonCounts implements CountedReasons {
  readonly reasons: Map<string, number> = new Map();
  nodeCount = 0;

  add({ reasons }: Refusal): void {
    this.nodeCount++;
    for (const reason of reasons) change(this.reasons, reason, 1);
  }

  remove({ reasons }: Refusal): void {
    this.nodeCount--;
    for (const reason of reasons) change(this.reasons, reason, -1);
  }

  clear(): void {
    this.nodeCount = 0;
    this.reasons.clear();
  }

  /** A copy that does not change with later verdicts. */
  copy(): CountedReasons {
    return { nodeCount: this.nodeCount, reasons: new Map(this.reasons) };
  }
}

/**
 * Like `ReasonCounts`, but also counts the refusing plugins, and the refusals that an eviction
 * could solve.
 */
export class VerdictCounts extends ReasonCounts {
  readonly #orders = new Map<FilterPlugin, number>();
  readonly #plugins = new Map<FilterPlugin, number>();
  resolvableCount = 0;

  /** The refusing plugins, in the order in which they are asked. */
  refusingPlugins(): readonly FilterPlugin[] {
    const order = (plugin: FilterPlugin): number => this.#orders.get(plugin) ?? 0;
    return [...this.#plugins.keys()].toSorted((a, b) => order(a) - order(b));
  }

  addVerdict({ plugin, order, refusal }: Verdict): void {
    this.add(refusal);
    this.#orders.set(plugin, order);
    change(this.#plugins, plugin, 1);
    if (refusal.resolvable) this.resolvableCount++;
  }

  removeVerdict({ plugin, refusal }: Verdict): void {
    this.remove(refusal);
    change(this.#plugins, plugin, -1);
    if (refusal.resolvable) this.resolvableCount--;
  }
}

/** Changes a count. Entries with a count of 0 are removed. */
function change<K>(counts: Map<K, number>, key: K, by: number): void {
  const count = (counts.get(key) ?? 0) + by;
  if (count === 0) counts.delete(key);
  else counts.set(key, count);
}
