/**
 * Stores the extenders' answers about nodes for one pod, and exposes the answers as plugins. This
 * keeps node selection pure. A node without an answer counts as accepted and is recorded as open.
 * The caller then asks the extenders about the open nodes and repeats the selection. Pure.
 */
import type { Stored } from "@sagong/api";
import type { Node } from "@sagong/api/gen/core-v1";
import type { ClusterEvent } from "../framework/cluster-event.ts";
import type { FilterPlugin, Plugins, Refusal, ScorePlugin } from "../framework/plugin.ts";

/** Any change of the cluster may change an extender's answer. */
const ANYTHING: readonly ClusterEvent[] = [
  "node-added",
  "node-allocatable",
  "node-features",
  "node-labels",
  "node-taints",
  "node-unschedulable",
  "node-removed",
  "pod-added",
  "pod-labels",
  "pod-removed",
  "storage-changed",
  "devices-changed",
];
const KEPT: Refusal = { reasons: ["extenders keep its pods"], resolvable: false };
/**
 * Maximum number of nodes on which extenders may veto preemption. At this limit, the search for
 * victims stops.
 */
const MAX_KEPT = 100;

export class ExtenderAnswers {
  readonly #refusals = new Map<string, Refusal | "takes">();
  readonly #scores = new Map<string, number>();
  /** Nodes whose pods must not be evicted. */
  readonly #protectedNodes = new Set<string>();
  readonly #isScored: boolean;
  #openNodes = new Map<string, Stored<Node>>();
  #openScores: readonly Stored<Node>[] = [];

  constructor({ isScored }: { readonly isScored: boolean }) {
    this.#isScored = isScored;
  }

  /** Nodes that all plugins accept, but for which the extenders have not been asked yet. */
  get openNodes(): readonly Stored<Node>[] {
    return [...this.#openNodes.values()];
  }

  /** Nodes that still need scores from the extenders. */
  get openScores(): readonly Stored<Node>[] {
    return this.#openScores;
  }

  answer(nodes: readonly Stored<Node>[], refusals: ReadonlyMap<string, Refusal>): void {
    for (const name of nodes.map(nameOf)) this.#refusals.set(name, refusals.get(name) ?? "takes");
  }

  score(nodes: readonly Stored<Node>[], scores: ReadonlyMap<string, number>): void {
    for (const name of nodes.map(nameOf)) this.#scores.set(name, scores.get(name) ?? 0);
  }

  protectNode(nodeName: string): void {
    this.#protectedNodes.add(nodeName);
  }

  /**
   * Returns the plugins for one node selection. Resets the open nodes from the previous selection.
   */
  extendPlugins(plugins: Plugins): Plugins {
    this.#openNodes = new Map();
    this.#openScores = [];
    const { filters, scores, preemption } = plugins;
    return {
      ...plugins,
      filters: [...filters, this.#filter()],
      scores: this.#isScored ? [...scores, this.#scorer()] : scores,
      preemption: this.#protectedNodes.size < MAX_KEPT ? preemption : undefined,
    };
  }

  #filter(): FilterPlugin {
    return {
      name: "Extender",
      helpedBy: ANYTHING,
      filter:
        () =>
        ({ node }, change) => {
          const name = nameOf(node);
          const known = this.#refusals.get(name);
          const isWithoutSome = (change?.gone.length ?? 0) > 0;
          if (isWithoutSome && this.#protectedNodes.has(name)) return KEPT;
          if (known === undefined && !isWithoutSome) this.#openNodes.set(name, node);
          return known === "takes" ? undefined : known;
        },
    };
  }

  #scorer(): ScorePlugin {
    return {
      name: "Extender",
      weight: 1,
      score: (_pod, _cluster, fitting) => {
        const nodes = fitting.map(({ node }) => node);
        if (nodes.some((node) => !this.#scores.has(nameOf(node)))) {
          this.#openScores = nodes;
          return undefined;
        }
        return { score: ({ node }) => this.#scores.get(nameOf(node)) ?? 0 };
      },
    };
  }
}

function nameOf({ metadata }: Stored<Node>): string {
  return metadata.name;
}
