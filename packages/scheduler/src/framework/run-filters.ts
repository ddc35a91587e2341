/**
 * Checks whether a node accepts a pod, plugin by plugin (kube-scheduler's
 * RunFilterPluginsWithNominatedPods). The first check includes the pods that are nominated for the
 * node. The second check excludes them: they may never arrive, and the pod may require their
 * presence through affinity. Pure.
 */
import type { ClusterView } from "./cluster-view.ts";
import type { CandidateNode, FilterPlugin, NodeFilter, PodChange, Refusal } from "./plugin.ts";
import type { PodInfo } from "./pod-info.ts";

export interface PreparedFilter {
  /** Position of the plugin in the profile. */
  readonly order: number;
  readonly plugin: FilterPlugin;
  readonly filter: NodeFilter;
}

export interface Verdict {
  readonly order: number;
  readonly plugin: FilterPlugin;
  readonly refusal: Refusal;
}

/** Ends the search for a node: a plugin has returned a fatal refusal. */
export class FatalRefusalError extends Error {
  readonly plugin: FilterPlugin;

  constructor(plugin: FilterPlugin, { reasons }: Refusal) {
    super(`running "${plugin.name}" filter plugin: ${reasons.join(", ")}`);
    this.plugin = plugin;
  }
}

/** Prepares the plugins for a pod. Plugins that have nothing to check for this pod are omitted. */
export function prepareFilters(
  plugins: readonly FilterPlugin[],
  pod: PodInfo,
  cluster: ClusterView,
): readonly PreparedFilter[] {
  return plugins.flatMap((plugin, order) => {
    const filter = plugin.filter(pod, cluster);
    return filter ? [{ order, plugin, filter }] : [];
  });
}

/**
 * The first refusal. Undefined if the node accepts the pod. `waiting` are the pods nominated for
 * the node, `gone` are pods that were removed from this copy of the node. Throws
 * `FatalRefusalError`.
 */
export function runFilters(
  stages: readonly PreparedFilter[],
  node: CandidateNode,
  { waiting, gone }: { readonly waiting: readonly PodInfo[]; readonly gone?: readonly PodInfo[] },
): Verdict | undefined {
  if (waiting.length > 0) {
    const change = { come: waiting, gone: gone ?? [] };
    const fuller = node.withPods(waiting) as CandidateNode; // A copy of an existing node is also an existing node.
    const verdict = firstRefusal(stages, fuller, change);
    if (verdict) return verdict;
  }
  return firstRefusal(stages, node, gone && { come: [], gone });
}

/** Returns the verdict, or throws `FatalRefusalError` if it ends the search. */
export function throwIfFatal(verdict: Verdict): Verdict {
  if (verdict.refusal.isFatal) throw new FatalRefusalError(verdict.plugin, verdict.refusal);
  return verdict;
}

function firstRefusal(
  stages: readonly PreparedFilter[],
  node: CandidateNode,
  change?: PodChange,
): Verdict | undefined {
  for (const { order, plugin, filter } of stages) {
    const refusal = filter(node, change);
    if (refusal) return throwIfFatal({ order, plugin, refusal });
  }
  return undefined;
}
