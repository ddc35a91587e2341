/**
 * Creates nodes and pods for tests of the scheduler. Tests only specify the fields that matter to
 * them.
 */
import type { Stored } from "@sagong/api";
import type { Container, Node, NodeSpec, Pod, PodSpec } from "@sagong/api/gen/core-v1";
import { ClusterCache } from "../framework/cluster-cache.ts";
import type { ClusterView } from "../framework/cluster-view.ts";
import { NodeInfo } from "../framework/node-info.ts";
import type {
  CandidateNode,
  FilterPlugin,
  NodeScorer,
  Refusal,
  ScorePlugin,
} from "../framework/plugin.ts";
import { type PodInfo, podInfoOf } from "../framework/pod-info.ts";

type Texts = Readonly<Record<string, string>>;

export interface NodeOptions {
  readonly labels?: Texts;
  readonly allocatable?: Texts;
  readonly spec?: NodeSpec;
}

export interface PodOptions {
  readonly labels?: Texts;
  readonly requests?: Texts;
  readonly spec?: Partial<PodSpec>;
}

const ROOM: Texts = { cpu: "4", memory: "8Gi", "ephemeral-storage": "100Gi", pods: "110" };

/** Creates a node. Default: 4 CPUs, 8 GiB of memory and room for 110 pods. */
export function nodeOf(
  name: string,
  { labels, allocatable = ROOM, spec }: NodeOptions = {},
): Stored<Node> {
  // The version is empty, so that tests can also create this node on a server.
  const metadata = { name, uid: `uid-of-${name}`, resourceVersion: "", labels };
  return { metadata, spec, status: { allocatable } };
}

/** Creates a pod with one container in the namespace `default`. */
export function podOf(name: string, { labels, requests, spec }: PodOptions = {}): Pod {
  return {
    metadata: { name, namespace: "default", uid: `uid-of-${name}`, labels, generation: 1 },
    spec: { containers: [containerOf(requests)], ...spec },
  };
}

export function containerOf(requests?: Texts, parts: Partial<Container> = {}): Container {
  return { name: "main", image: "a", ...(requests ? { resources: { requests } } : {}), ...parts };
}

/** Creates a node with the given pods. */
export function nodeInfoOf(node: Stored<Node>, pods: readonly Pod[] = []): CandidateNode {
  const info = new NodeInfo();
  info.node = node;
  for (const pod of pods) info.add(podInfoOf(pod));
  return info as CandidateNode; // The node was set above.
}

/** Creates a cluster with these nodes and their pods. */
export function clusterOf(nodes: readonly CandidateNode[]): ClusterCache {
  const cache = new ClusterCache();
  cache.setNamespace("default", {});
  for (const info of nodes) {
    const name = info.node.metadata.name;
    cache.setNode(name, info.node);
    for (const { pod } of info.pods()) cache.setPod(pod, name);
  }
  return cache;
}

/**
 * Returns a plugin's refusal of a pod on a node, or undefined if the pod fits. By default, the node
 * is the only one in the cluster.
 */
export function refusalBy(
  plugin: FilterPlugin,
  pod: Pod,
  node: CandidateNode,
  cluster: ClusterView = clusterOf([node]),
): Refusal | undefined {
  return plugin.filter(podInfo(pod), cluster)?.(node);
}

/** The scorer of a plugin for a pod. Undefined if the plugin does not apply to the pod. */
export function scorerBy(
  plugin: ScorePlugin,
  pod: Pod,
  nodes: readonly CandidateNode[] = [],
  cluster: ClusterView = clusterOf(nodes),
): NodeScorer | undefined {
  return plugin.score(podInfo(pod), cluster, nodes);
}

/** The final scores of a plugin by node name. */
export function scoresBy(
  plugin: ScorePlugin,
  pod: Pod,
  nodes: readonly CandidateNode[],
  cluster: ClusterView = clusterOf(nodes),
): Readonly<Record<string, number>> | undefined {
  const scorer = scorerBy(plugin, pod, nodes, cluster);
  if (!scorer) return undefined;
  const raw = nodes.map((node) => scorer.score(node));
  const scores = scorer.normalize?.(raw) ?? raw;
  return Object.fromEntries(nodes.map(({ node }, i) => [node.metadata.name, scores[i] ?? -1]));
}

export function podInfo(pod: Pod): PodInfo {
  return podInfoOf(pod);
}
