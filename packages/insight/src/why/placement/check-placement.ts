/**
 * Checks with the scheduler's own plugins which nodes accept a pod. Finds all obstacles of each
 * node, while the scheduler stops at the first one. Pure.
 */
import type { Stored } from "@sagong/api";
import type { Node, Pod } from "@sagong/api/gen/core-v1";
import {
  type CandidateNode,
  type ClusterView,
  type FilterPlugin,
  type PodInfo,
  podInfoOf,
  portsConflict,
  type Refusal,
} from "@sagong/scheduler/framework";
import { findUntoleratedTaints } from "@sagong/scheduler/plugins";
import { taintHelp, taintText, uncordonHelp } from "../taint-help.ts";
import { amountText } from "./amount-text.ts";
import { rulesOf, withoutAffinity } from "./pod-rules.ts";

export interface PlacementBlocker {
  /** Equal for obstacles of the same kind on different nodes. */
  readonly key: string;
  /** Text about the node, for example `has not enough cpu: 2 asked, 500m of 4 free`. */
  readonly text: string;
  readonly field: string;
  readonly help?: string;
  /** Additional amount that the node would need. */
  readonly lack?: {
    readonly name: string;
    readonly amount: number;
    readonly isAboveCapacity?: boolean;
  };
}

export interface NodeFit {
  readonly node: string;
  /** Empty if the node accepts the pod. */
  readonly obstacles: readonly PlacementBlocker[];
  /** Whether the node is kept free for the control plane, and the pod does not ask for it. */
  readonly isReserved?: boolean;
}

export interface Placement {
  /** Problem of the pod itself, which excludes all nodes. */
  readonly rejection?: string;
  readonly nodes: readonly NodeFit[];
}

/** Taint that belongs to `spec.unschedulable`. */
const CORDONED = "node.kubernetes.io/unschedulable";

export function checkPlacement(
  pod: Pod,
  cluster: ClusterView,
  plugins: readonly FilterPlugin[],
): Placement {
  const info = podInfoOf(pod);
  for (const plugin of plugins) {
    const rejection = plugin.rejects?.(info, cluster);
    if (rejection !== undefined) return { rejection, nodes: [] };
  }
  const judges = plugins.flatMap((plugin) => {
    const filter = plugin.filter(info, cluster);
    if (!filter) return [];
    const describe = describerOf(plugin, info, cluster);
    return (node: CandidateNode): readonly PlacementBlocker[] => {
      const refusal = filter(node);
      return refusal ? describe(node, refusal) : [];
    };
  });
  const nodes = cluster.nodes().map((node) => ({
    node: node.node.metadata.name,
    obstacles: judges.flatMap((judge) => judge(node)),
    ...(isReserved(node.node, pod) && { isReserved: true }),
  }));
  return { nodes };
}

const CONTROL_PLANE =
  /^(?:node-role\.kubernetes\.io\/|kubernetes\.io\/role=)(?:control-plane|master)\b/;

function isReserved(node: Node, pod: Pod): boolean {
  const labels = Object.entries(node.metadata.labels ?? {});
  if (!labels.some((pair) => CONTROL_PLANE.test(pair.join("=")))) return false;
  const { nodeSelector = {}, affinity } = pod.spec ?? {};
  const terms = affinity?.nodeAffinity?.requiredDuringSchedulingIgnoredDuringExecution;
  const wanted = (terms?.nodeSelectorTerms ?? []).flatMap((one) => one.matchExpressions ?? []);
  const isAskedFor = labels
    .filter(([key]) => !/kubernetes\.io\/(?:os|arch)$/.test(key))
    .some(
      ([key, value]) =>
        nodeSelector[key] === value ||
        wanted.some(
          (one) =>
            one.key === key &&
            (one.operator === "In" ? one.values?.includes(value) : one.operator === "Exists"),
        ),
    );
  // A cordoned node has a taint, too.
  return !isAskedFor && findUntoleratedTaints(pod, node, ["NoSchedule"]).length > 0;
}

type Describe = (node: CandidateNode, refusal: Refusal) => readonly PlacementBlocker[];

function describerOf(plugin: FilterPlugin, info: PodInfo, cluster: ClusterView): Describe {
  const own = DESCRIBERS[plugin.name];
  if (own) return (node, refusal) => own(info, node, refusal);
  const isAboutPods = plugin.name === "InterPodAffinity";
  const others = isAboutPods
    ? plugin.filter(podInfoOf(withoutAffinity(info.pod)), cluster)
    : undefined;
  const rules = rulesOf(plugin.name, info.pod).map((rule) => ({
    rule,
    filter: plugin.filter(podInfoOf(rule.alone), cluster),
  }));
  return (node, refusal) => {
    // Existing pods' anti-affinity may reject the pod regardless of the rule under test. Do not
    // blame the rule for that rejection.
    const anyway = others?.(node)?.reasons[0];
    const found = rules.flatMap(({ rule, filter }): readonly PlacementBlocker[] => {
      const reason = filter?.(node)?.reasons[0];
      if (reason === undefined || reason === anyway) return [];
      const { field } = rule;
      const help = rule.help?.(node.node);
      return [{ key: field, field, text: rule.text(node.node), ...(help ? { help } : {}) }];
    });
    if (found.length > 0) return found;
    return (
      (isAboutPods ? antiAffinityBlockers(info, node, cluster) : undefined) ??
      blockersFromReasons(plugin, refusal)
    );
  };
}

const DESCRIBERS: Readonly<
  Record<
    string,
    (pod: PodInfo, node: CandidateNode, refusal: Refusal) => readonly PlacementBlocker[]
  >
> = {
  NodeUnschedulable: (_, { node }) => [
    {
      key: "cordoned",
      text: "is cordoned",
      field: `node/${nodeName(node)} spec.unschedulable`,
      help: uncordonHelp(nodeName(node)),
    },
  ],
  TaintToleration: ({ pod }, { node }) =>
    findUntoleratedTaints(pod, node, ["NoSchedule", "NoExecute"])
      // Cordoned nodes are already reported by another plugin.
      .filter(({ key }) => key !== CORDONED || node.spec?.unschedulable !== true)
      .map((found) => {
        const taint = taintText(found);
        const isCondition = found.key.startsWith("node.kubernetes.io/");
        const isMade = pod.metadata.ownerReferences?.some(({ controller }) => controller);
        const place = isMade ? "the template that the pod is made of" : "the pod";
        return {
          key: `taint ${taint}`,
          text: `has the taint ${taint}, which the pod does not tolerate`,
          field: "spec.tolerations",
          help: isCondition
            ? `sagong why node/${nodeName(node)}`
            : taintHelp(found, nodeName(node), place),
        };
      }),
  NodeName: ({ pod }) => [
    {
      key: "node name",
      text: `is not ${pod.spec?.nodeName ?? ""}`,
      field: "spec.nodeName",
    },
  ],
  NodeResourcesFit: ({ pod, requests }, node, { reasons }) => {
    const lacking = Object.entries(requests).flatMap(
      ([name, asked]): readonly PlacementBlocker[] => {
        const all = node.allocatable[name] ?? 0;
        const free = all - (node.requested[name] ?? 0);
        if (asked === 0 || asked <= free) return [];
        const text = (amount: number): string => amountText(name, amount);
        return [
          {
            key: `lack of ${name}`,
            text: `does not have enough ${name}: ${text(asked)} requested, ${text(Math.max(0, free))} of ${text(all)} free`,
            field: requestField(pod, name),
            lack: { name, amount: asked - free, isAboveCapacity: asked > all },
          },
        ];
      },
    );
    if (!reasons.includes("Too many pods")) return lacking;
    const text = `has reached its maximum number of pods: ${node.allocatable["pods"] ?? 0}`;
    const field = `node/${nodeName(node.node)} status.allocatable.pods`;
    return [...lacking, { key: "pods", text, field }];
  },
  NodePorts: ({ hostPorts }, node) => {
    const taken = [...node.pods()].flatMap((other) =>
      other.hostPorts
        .filter((used) => hostPorts.some((wanted) => portsConflict(wanted, used)))
        .map(({ port }) => ({ port, name: other.pod.metadata.name ?? "" })),
    );
    return taken.map(({ port, name }) => ({
      key: `port ${port}`,
      text: `has pod/${name} on port ${port}`,
      field: "spec.containers[*].ports[*].hostPort",
      help: "add a node, run fewer replicas, or remove the hostPort: a Service needs none",
    }));
  },
};

/** Obstacles from the anti-affinity of existing pods. */
function antiAffinityBlockers(
  pod: PodInfo,
  { node }: CandidateNode,
  cluster: ClusterView,
): readonly PlacementBlocker[] | undefined {
  for (const other of cluster.nodes()) {
    for (const { terms, pod: repelling } of other.pods()) {
      const index = terms.antiAffinity.findIndex(({ topologyKey, matches }) => {
        const domain = node.metadata.labels?.[topologyKey];
        const isNear = domain !== undefined && other.node.metadata.labels?.[topologyKey] === domain;
        return isNear && matches(pod, cluster.namespaceLabels);
      });
      if (index < 0) continue;
      const name = repelling.metadata.name ?? "";
      return [
        {
          key: "repelled",
          text: `is excluded by the anti-affinity of pod/${name}`,
          field: `pod/${name} spec.affinity.podAntiAffinity.requiredDuringSchedulingIgnoredDuringExecution[${index}]`,
        },
      ];
    }
  }
  return undefined;
}

/** Obstacles with the plugin's own reasons. */
function blockersFromReasons(
  { name }: FilterPlugin,
  { reasons }: Refusal,
): readonly PlacementBlocker[] {
  return reasons.map((text) => ({
    key: `${name} ${text}`,
    text,
    field: `scheduler plugin ${name}`,
  }));
}

/** Field of the first container that requests the resource. */
function requestField({ spec }: Pod, name: string): string {
  const containers = spec?.containers ?? [];
  const asking = containers.findIndex(
    ({ resources }) => (resources?.requests?.[name] ?? resources?.limits?.[name]) !== undefined,
  );
  return `spec.containers[${Math.max(0, asking)}].resources.requests.${name}`;
}

function nodeName({ metadata }: Stored<Node>): string {
  return metadata.name;
}
