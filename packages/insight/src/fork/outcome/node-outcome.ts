/** Compares the requested resources of each node before and after a change. Pure. */
import type { Stored } from "@sagong/api";
import type { Node, Pod } from "@sagong/api/gen/core-v1";
import { hasEnded } from "@sagong/api/types";
import { type Amounts, amountsOf, type PodInfo, podInfoOf } from "@sagong/scheduler/framework";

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
  fixed: readonly PodInfo[],
): readonly NodeOutcome[] {
  const [was, is] = [byName(before.nodes), byName(after.nodes)];
  const [asked, asks] = [requestsOf(before.pods, fixed), requestsOf(after.pods, fixed)];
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

function requestsOf(pods: Iterable<Pod>, fixed: readonly PodInfo[]): ReadonlyMap<string, Amounts> {
  const sums = new Map<string, Record<string, number>>();
  for (const { pod, requests } of [...Array.from(pods, podInfoOf), ...fixed]) {
    const nodeName = pod.spec?.nodeName;
    if (!nodeName || hasEnded(pod)) continue;
    const sum = sums.get(nodeName) ?? {};
    for (const name in requests) if (requests[name]) sum[name] = (sum[name] ?? 0) + requests[name];
    sum["pods"] = (sum["pods"] ?? 0) + 1;
    sums.set(nodeName, sum);
  }
  return sums;
}
