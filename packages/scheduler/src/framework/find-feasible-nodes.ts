/**
 * Finds nodes that accept a pod. Starts at a given index and stops when it has found enough
 * (kube-scheduler's findNodesThatFitPod). If all plugins judge by the node alone, cached verdicts
 * for equivalent pods are reused. An unchanged node then costs only a cache lookup. Pure.
 */
import type { ClusterView } from "./cluster-view.ts";
import { runFilters, type PreparedFilter, throwIfFatal, type Verdict } from "./run-filters.ts";
import { isCacheable, NodeVerdictCache } from "./equivalence-cache.ts";
import type { CandidateNode } from "./plugin.ts";
import type { PodInfo } from "./pod-info.ts";

export interface NodeSearch {
  readonly pod: PodInfo;
  readonly cluster: ClusterView;
  readonly stages: readonly PreparedFilter[];
  /** Cached verdicts for equivalent pods. If undefined, all nodes are checked again. */
  readonly known: NodeVerdictCache | undefined;
  /** Nodes to check, in the order of the cluster's list. */
  readonly nodes: readonly CandidateNode[];
  readonly start: number;
  readonly enough: number;
}

export interface FeasibleNodes {
  readonly fitting: readonly CandidateNode[];
  /** Index of each fitting node in the cluster's list. */
  readonly slots: readonly number[];
  readonly examined: number;
  /** Refusals of all checked nodes. Only complete if no node fits. */
  readonly refused: NodeVerdictCache;
}

export function findFeasibleNodes(search: NodeSearch): FeasibleNodes {
  const { known, nodes, cluster, stages } = search;
  const isWhole = nodes === cluster.nodes();
  const isLocal = stages.every(({ plugin }) => isCacheable(plugin));
  return known && isWhole && isLocal
    ? findWithCache(search, known)
    : findWithFilters(search, isWhole);
}

function findWithCache(
  { pod, cluster: { nominations }, stages, nodes, start, enough }: NodeSearch,
  known: NodeVerdictCache,
): FeasibleNodes {
  const fitting: CandidateNode[] = [];
  const slots: number[] = [];
  const judge = (node: CandidateNode): Verdict | undefined =>
    runFilters(stages, node, { waiting: nominations.othersWithPriorityAtLeast(pod, nameOf(node)) });
  let examined = 0;
  for (; examined < nodes.length && fitting.length < enough; examined++) {
    const slot = (start + examined) % nodes.length;
    if (known.isRefused(slot)) continue;
    const node = nodes[slot];
    if (!node || known.verdict(node, slot, judge)) continue;
    fitting.push(node);
    slots.push(slot);
  }
  return { fitting, slots, examined, refused: known };
}

function findWithFilters(
  { pod, cluster, stages, known, nodes, start, enough }: NodeSearch,
  isWhole: boolean,
): FeasibleNodes {
  const { nominations } = cluster;
  const fitting: CandidateNode[] = [];
  const slots: number[] = [];
  const refusing: number[] = [];
  const verdicts: Verdict[] = [];
  const local = known ? stages.filter(({ plugin }) => isCacheable(plugin)) : [];
  const others = stages.filter((stage) => !local.includes(stage));
  const judge = (node: CandidateNode): Verdict | undefined => runFilters(local, node, ALONE);
  for (let i = 0; i < nodes.length && fitting.length < enough; i++) {
    const at = (start + i) % nodes.length;
    const node = nodes[at];
    if (!node) continue;
    // When the whole list is searched, the index is already known. Reading it from the node would
    // take longer than everything else here.
    const slot = isWhole ? at : node.slot;
    const waiting =
      nominations.size === 0 ? NOBODY : nominations.othersWithPriorityAtLeast(pod, nameOf(node));
    const verdict =
      known && waiting.length === 0
        ? firstRefusal(known.verdict(node, slot, judge), others, node)
        : runFilters(stages, node, { waiting });
    if (verdict) {
      refusing.push(slot);
      verdicts.push(verdict);
    } else {
      fitting.push(node);
      slots.push(slot);
    }
  }
  const examined = fitting.length + refusing.length;
  const refused = new NodeVerdictCache(fitting.length === 0 ? cluster.nodes().length : 0);
  if (fitting.length === 0)
    for (const [i, slot] of refusing.entries()) refused.setVerdict(slot, verdicts[i]);
  return { fitting, slots, examined, refused };
}

const NOBODY: readonly PodInfo[] = [];
const ALONE = { waiting: NOBODY };

/**
 * Returns the first refusal in plugin order. `known` is the refusal from the cached plugins, and
 * `others` are the remaining plugins.
 */
function firstRefusal(
  known: Verdict | undefined,
  others: readonly PreparedFilter[],
  node: CandidateNode,
): Verdict | undefined {
  for (const { order, plugin, filter } of others) {
    if (known && known.order < order) return known;
    const refusal = filter(node);
    if (refusal) return throwIfFatal({ order, plugin, refusal });
  }
  return known;
}

function nameOf({ node }: CandidateNode): string {
  return node.metadata.name;
}
