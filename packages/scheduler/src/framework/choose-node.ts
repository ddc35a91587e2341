/**
 * The scheduling decision: filters the nodes, scores the remaining ones and takes the best
 * (kube-scheduler's schedulePod). Pure.
 */
import { type Random, randomBelow } from "@sagong/base";
import type { ClusterView } from "./cluster-view.ts";
import { findFeasibleNodes } from "./find-feasible-nodes.ts";
import { fitErrorText } from "./fit-error.ts";
import {
  FatalRefusalError,
  runFilters,
  type PreparedFilter,
  prepareFilters,
} from "./run-filters.ts";
import { type EquivalenceCache, isCacheable, NodeVerdictCache } from "./equivalence-cache.ts";
import type { CandidateNode, FilterPlugin, NodeScorer, Plugins, ScorePlugin } from "./plugin.ts";
import type { PodInfo } from "./pod-info.ts";
import {
  planPreemption,
  type PreemptionPlan,
  preemptionText,
} from "./preemption/plan-preemption.ts";

export interface ChooseOptions {
  readonly plugins: Plugins;
  readonly random: Random;
  /**
   * Index of the first node to check. It moves on with each decision, so that every node of a large
   * cluster gets its turn.
   */
  readonly start: number;
  /**
   * Cached verdicts about nodes. Optional: without the cache, all nodes are checked again, with the
   * same result.
   */
  readonly memory?: EquivalenceCache | undefined;
}

export type Choice =
  | { readonly kind: "node"; readonly nodeName: string; readonly examined: number }
  | {
      readonly kind: "none";
      /** Message for the FailedScheduling event. */
      readonly message: string;
      /**
       * Plugins that refused the pod. They know which changes may make the pod schedulable. Empty
       * if there are no nodes.
       */
      readonly refusedBy: readonly FilterPlugin[];
      readonly examined: number;
      /** Result of the search for victims. Undefined if preemption was not considered. */
      readonly preemption: PreemptionPlan | undefined;
    };

/**
 * Chooses a node for the pod. Among nodes with equal scores the choice is random, so that they fill
 * evenly.
 */
export function chooseNode(pod: PodInfo, cluster: ClusterView, options: ChooseOptions): Choice {
  try {
    return searchNodes(pod, cluster, options);
  } catch (error) {
    if (!(error instanceof FatalRefusalError)) throw error;
    const { message, plugin } = error;
    return { kind: "none", message, refusedBy: [plugin], examined: 0, preemption: undefined };
  }
}

function searchNodes(pod: PodInfo, cluster: ClusterView, options: ChooseOptions): Choice {
  const nodes = cluster.nodes();
  const rejected = preFilterRejection(pod, cluster, options);
  if (rejected) return rejected;
  const stages = prepareFilters(options.plugins.filters, pod, cluster);
  const named = preFilterNodeNames(options.plugins.filters, pod);
  const asked = named ? findNamedNodes(named.names, cluster) : nodes;
  const own = cluster.node(cluster.nominations.of(pod.key)?.nodeName ?? "");
  if (own && asked.includes(own) && fitsOnNode(own, pod, { stages, cluster }))
    return { kind: "node", nodeName: nameOf(own.node), examined: 0 };
  // Verdicts on extended resources also depend on the device classes, so they are not cached.
  const usesClasses =
    cluster.devices.classes().length > 0 &&
    Object.keys(pod.requests).some((name) => name.includes("/"));
  const known = usesClasses
    ? undefined
    : options.memory?.getOrCreate(pod, options.plugins, nodes.length);
  // On its nominated node, this pod is checked without its own reservation. Other pods do see that
  // reservation, so the verdict must not be cached.
  if (own) known?.forget(own.slot);
  try {
    return chooseAmong(asked, { pod, cluster, stages, known, named }, options);
  } finally {
    if (own) known?.forget(own.slot);
  }
}

interface SchedulingRequest {
  readonly pod: PodInfo;
  readonly cluster: ClusterView;
  readonly stages: readonly PreparedFilter[];
  readonly known: NodeVerdictCache | undefined;
  readonly named: AllowedNodeNames | undefined;
}

function chooseAmong(
  asked: readonly CandidateNode[],
  { pod, cluster, stages, known, named }: SchedulingRequest,
  { plugins, random, start }: ChooseOptions,
): Choice {
  const enough = numFeasibleNodesToFind(asked.length, plugins.percentageOfNodesToScore);
  const found = findFeasibleNodes({ pod, cluster, stages, known, nodes: asked, start, enough });
  const { fitting, slots, examined, refused } = found;
  if (fitting.length > 0) {
    const totals = totalScores(plugins.scores, pod, { cluster, nodes: fitting, known, slots });
    const nodeName = selectHost(fitting, totals, random);
    return { kind: "node", nodeName, examined };
  }
  const limits = plugins.preemption;
  const preemption =
    limits && planPreemption(pod, { cluster, known: refused, stages, limits, random });
  const nodeCount = cluster.nodes().length;
  const message = fitErrorText({
    nodeCount,
    refused: refused.refused,
    excludedBy: named?.plugins ?? [],
    usesClaims: usesClaims(pod),
    rejection: named?.names.size === 0 ? "pod affinity terms conflict" : undefined,
    preemption: describePreemption(preemption, nodeCount),
  });
  const refusedBy = refused.refused.refusingPlugins();
  return { kind: "none", message, refusedBy, examined, preemption };
}

/**
 * Whether a node accepts the pod. The nominated node is checked first. If that node accepts it, no
 * other node is checked.
 */
function fitsOnNode(
  node: CandidateNode,
  pod: PodInfo,
  {
    stages,
    cluster,
  }: { readonly stages: readonly PreparedFilter[]; readonly cluster: ClusterView },
): boolean {
  const waiting = cluster.nominations.othersWithPriorityAtLeast(pod, nameOf(node.node));
  return !runFilters(stages, node, { waiting });
}

function describePreemption(
  plan: PreemptionPlan | undefined,
  nodeCount: number,
): string | undefined {
  if (!plan) return "";
  return plan.kind === "evict" ? undefined : preemptionText(plan, nodeCount);
}

function preFilterRejection(
  pod: PodInfo,
  cluster: ClusterView,
  { plugins, random }: ChooseOptions,
): Choice | undefined {
  for (const plugin of plugins.filters) {
    const reason = plugin.rejects?.(pod, cluster);
    if (reason === undefined) continue;
    const nodeCount = cluster.nodes().length;
    const limits = plugins.preemption;
    const known = new NodeVerdictCache(nodeCount);
    const plan = limits && planPreemption(pod, { cluster, known, stages: [], limits, random });
    const preemption = describePreemption(plan, nodeCount);
    const { refused } = known;
    const failure = { nodeCount, refused, excludedBy: [], usesClaims: usesClaims(pod) };
    const message = fitErrorText({ ...failure, rejection: reason, preemption });
    return { kind: "none", message, refusedBy: [plugin], examined: 0, preemption: plan };
  }
  return undefined;
}

interface AllowedNodeNames {
  readonly names: ReadonlySet<string>;
  readonly plugins: readonly string[];
}

/** The intersection of the node names from all plugins that restrict them. */
function preFilterNodeNames(
  plugins: readonly FilterPlugin[],
  pod: PodInfo,
): AllowedNodeNames | undefined {
  let named: AllowedNodeNames | undefined;
  for (const plugin of plugins) {
    const names = plugin.nodeNames?.(pod);
    if (!names) continue;
    const known = named?.names;
    named = {
      names: known ? new Set([...names].filter((name) => known.has(name))) : names,
      plugins: [...(named?.plugins ?? []), plugin.name].toSorted(),
    };
  }
  return named;
}

/** The result is in the order of the cluster's list. Each pod of a daemon set names one node. */
function findNamedNodes(names: ReadonlySet<string>, cluster: ClusterView): CandidateNode[] {
  return [...names].flatMap((name) => cluster.node(name) ?? []).toSorted((a, b) => a.slot - b.slot);
}

const ENOUGH_NODES_LEAST = 100;
const ENOUGH_PERCENT_LEAST = 5;

/**
 * The search stops after finding this many fitting nodes. Clusters of up to 100 nodes are searched
 * fully. Larger clusters use a percentage, which by default falls from 50 to 5 as the cluster grows
 * (kube-scheduler's percentageOfNodesToScore).
 */
export function numFeasibleNodesToFind(nodeCount: number, percentage = 0): number {
  if (nodeCount < ENOUGH_NODES_LEAST) return nodeCount;
  const percent = percentage || Math.max(50 - Math.floor(nodeCount / 125), ENOUGH_PERCENT_LEAST);
  return Math.max(Math.floor((nodeCount * percent) / 100), ENOUGH_NODES_LEAST);
}

function selectHost(
  fitting: readonly CandidateNode[],
  totals: readonly number[],
  random: Random,
): string {
  const most = totals.reduce((a, b) => Math.max(a, b), 0);
  const equals = fitting.filter((_, i) => totals[i] === most);
  const chosen = equals[randomBelow(random, equals.length)];
  return nameOf(chosen?.node);
}

interface ScoringInput {
  readonly cluster: ClusterView;
  readonly nodes: readonly CandidateNode[];
  readonly known?: NodeVerdictCache | undefined;
  /** Index of each node in the cluster's list. */
  readonly slots?: readonly number[];
}

/** The weighted sum of all plugins' scores for each node. */
export function totalScores(
  plugins: readonly ScorePlugin[],
  pod: PodInfo,
  { cluster, nodes, known, slots = [] }: ScoringInput,
): readonly number[] {
  const totals = nodes.map(() => 0);
  if (nodes.length === 1) return totals; // A single node needs no comparison.
  const fixed: PluginScorer[] = [];
  for (const [place, plugin] of plugins.entries()) {
    const scorer = plugin.score(pod, cluster, nodes);
    if (!scorer) continue;
    const isKnown = known && isCacheable(plugin);
    if (isKnown && !scorer.normalize) {
      fixed.push({ plugin, scorer });
      continue;
    }
    const raw = isKnown
      ? known.scores(place, scorer, nodes, slots)
      : nodes.map((node) => scorer.score(node));
    const scores = scorer.normalize?.(raw) ?? raw;
    for (let i = 0; i < totals.length; i++)
      totals[i] = (totals[i] ?? 0) + (scores[i] ?? 0) * plugin.weight;
  }
  if (!known || fixed.length === 0) return totals;
  return totals.map(
    (sum, i) => sum + known.sum(slots[i] ?? 0, () => weightedScoreOf(fixed, nodes[i])),
  );
}

interface PluginScorer {
  readonly plugin: ScorePlugin;
  readonly scorer: NodeScorer;
}

function weightedScoreOf(fixed: readonly PluginScorer[], node: CandidateNode | undefined): number {
  let sum = 0;
  for (const { plugin, scorer } of fixed) if (node) sum += scorer.score(node) * plugin.weight;
  return sum;
}

function nameOf(node: CandidateNode["node"] | undefined): string {
  return node?.metadata.name ?? "";
}

function usesClaims({ pod }: PodInfo): boolean {
  return (pod.spec?.resourceClaims ?? []).length > 0;
}
