/** Compares the requested resources of each node before and after a change. Pure. */
import type { Stored } from "@sagong/api";
import type { Node, Pod } from "@sagong/api/gen/core-v1";
import { hasEnded } from "@sagong/api/types";
import { type Amounts, amountsOf, addAmounts, podRequests } from "@sagong/scheduler/framework";

export interface NodeOutcome {
  readonly node: string;
  readonly change?: "added" | "removed";
  /** Requested amounts by resource: `cpu` in thousandths, `memory` in bytes, `pods`. */
  readonly before: Amounts;
  readonly after: Amounts;
  readonly allocatable: Amounts;
}

export interface ClusterState {
  readonly nodes: readonly Stored<Node>[];
  readonly pods: Iterable<Pod>;
}

/** `fixed`: further pods, which are the same in both states. */
export function nodeOutcomes(
  before: ClusterState,
  after: ClusterState,
  fixed: readonly Pod[],
): readonly NodeOutcome[] {
  const [was, is] = [byName(before.nodes), byName(after.nodes)];
  const base = requestsOf(fixed, new Map());
  const [asked, asks] = [requestsOf(before.pods, base), requestsOf(after.pods, base)];
  return [...new Map([...was, ...is])].map(([name, node]) => ({
    node: name,
    ...(was.has(name) ? (is.has(name) ? {} : { change: "removed" }) : { change: "added" }),
    before: asked.get(name) ?? {},
    after: is.has(name) ? (asks.get(name) ?? {}) : {},
    allocatable: amountsOf(node.status?.allocatable),
  }));
}

function byName(nodes: readonly Stored<Node>[]): ReadonlyMap<string, Node> {
  return new Map(nodes.map((node) => [node.metadata.name, node]));
}

function requestsOf(
  pods: Iterable<Pod>,
  base: ReadonlyMap<string, Amounts>,
): ReadonlyMap<string, Amounts> {
  const sums = new Map(base);
  for (const pod of pods) {
    const { nodeName } = pod.spec ?? {};
    if (!nodeName || hasEnded(pod)) continue;
    const sum = addAmounts(sums.get(nodeName) ?? {}, podRequests(pod));
    sums.set(nodeName, addAmounts(sum, { pods: 1 }));
  }
  return sums;
}
