/**
 * Explains why a pod has no node. Each kind of obstacle is listed once, together with the simplest
 * solutions. Pure.
 */
import { NODES, type Stored } from "@sagong/api";
import type { Pod } from "@sagong/api/gen/core-v1";
import type { Plugins } from "@sagong/scheduler/framework";
import { DEFAULT_PLUGINS } from "@sagong/scheduler/plugins";
import { type Answer, nameOf, problemAnswer } from "../answer.ts";
import type { Facts } from "../facts.ts";
import { transientFor } from "../unobserved-change.ts";
import { amountText } from "./amount-text.ts";
import { checkNodes } from "./check-nodes.ts";
import type { NodeFit, PlacementBlocker } from "./check-placement.ts";
import { explainLostVolumes } from "./explain-lost-volumes.ts";
import { explainWithoutNodes } from "./explain-without-nodes.ts";

/** Maximum number of solutions. Each one is sufficient on its own. */
const MAX_WAYS = 3;

export function explainPlacement(facts: Facts, pod: Stored<Pod>): Answer {
  const about = nameOf("pod", pod);
  const { nominatedNodeName: nominated } = pod.status ?? {};
  if (nominated) {
    const text = `waits for pods of lower priority to leave node/${nominated}`;
    return problemAnswer(about, text, { field: "status.nominatedNodeName" });
  }
  const { plugins, told: rules } = rulesFor(pod, facts);
  const placement = checkNodes(facts, pod, plugins.filters);
  if (!placement) return explainWithoutNodes(pod);
  const told = pod.status?.conditions?.find(({ type }) => type === "PodScheduled")?.message;
  const { rejection, nodes } = placement;
  if (rejection !== undefined) return problemAnswer(about, `waits for a node: ${rejection}`);
  if (nodes.length === 0) {
    return problemAnswer(about, "waits for a node: the cluster has none", {
      help: ["a node"],
      causeKey: "no nodes",
    });
  }
  const takers = nodes.filter(({ obstacles }) => obstacles.length === 0);
  if (takers.length > 0) {
    const by = pod.spec?.schedulerName || DEFAULT_NAME;
    return problemAnswer(
      about,
      `waits for the scheduler: ${takers[0]?.node ?? ""} would accept it, but ${by} has not assigned it yet`,
      {
        field: "spec.schedulerName",
        help: [`check that ${by} is running`],
        ...rules,
        nodes,
        ...transientFor(facts, pod.metadata.creationTimestamp, SCHEDULING_MS),
      },
    );
  }
  const total = facts.list(NODES)?.length ?? 0;
  const verdict =
    nodes.length < total && told ? { evidence: [...(rules.evidence ?? []), told] } : rules;
  const lost = explainLostVolumes(facts, pod);
  return problemAnswer(
    about,
    `waits for a node: ${nodes.length === 1 ? "the only node does not accept" : `none of ${total} nodes accepts`} it`,
    { causes: [...explainBlockers(nodes), ...lost], help: placementHelp(nodes), ...verdict, nodes },
  );
}

/** A scheduler that runs assigns a pod within this time. */
const SCHEDULING_MS = 15_000;
const DEFAULT_NAME = "default-scheduler";

/**
 * The plugins for the pod's scheduler name. If they are unknown: Kubernetes' defaults, with a note
 * about that.
 */
function rulesFor(
  { spec }: Pod,
  { profiles }: Facts,
): { readonly plugins: Plugins; readonly told: Pick<Answer, "evidence"> } {
  const name = spec?.schedulerName || DEFAULT_NAME;
  const known = profiles?.get(name);
  if (known) return { plugins: known, told: {} };
  const isDefault = !profiles && name === DEFAULT_NAME;
  const why = `based on Kubernetes' default rules, because the rules of ${name} are not known`;
  return { plugins: DEFAULT_PLUGINS, told: isDefault ? {} : { evidence: [why] } };
}

/**
 * One answer for each kind of obstacle. Describes the node that is closest to accepting the pod.
 */
export function explainBlockers(nodes: readonly NodeFit[]): readonly Answer[] {
  const found = withoutReserved(nodes)
    .toSorted(byNearness)
    .flatMap(({ node, obstacles }) => obstacles.map((obstacle) => ({ node, obstacle })));
  return [...Map.groupBy(found, ({ obstacle }) => obstacle.key).values()].flatMap((kind) => {
    const [nearest, ...others] = kind.toSorted(
      (a, b) => shortfallOf(a.obstacle) - shortfallOf(b.obstacle),
    );
    if (!nearest) return [];
    const { text, field } = nearest.obstacle;
    const alike = others.map(({ node }) => `node/${node}`);
    return problemAnswer(`node/${nearest.node}`, text, {
      field,
      ...(alike.length > 0 ? { alike } : {}),
    });
  });
}

/** A closed control plane node refuses all pods, so it does not explain why this one waits. */
function withoutReserved(nodes: readonly NodeFit[]): readonly NodeFit[] {
  const workers = nodes.filter(({ isReserved }) => !isReserved);
  return workers.length > 0 ? workers : nodes;
}

/** Nodes that are meant for the pod come first, then those with the fewest obstacles. */
function byNearness(a: NodeFit, b: NodeFit): number {
  return distanceOf(a) - distanceOf(b) || a.obstacles.length - b.obstacles.length;
}

function distanceOf({ obstacles }: NodeFit): number {
  const has = (rule: RegExp): boolean => obstacles.some(({ field }) => rule.test(field));
  if (has(/^spec\.(?:nodeSelector|affinity\.nodeAffinity)/)) return 2;
  return has(/^spec\.tolerations/) ? 1 : 0;
}

function shortfallOf({ lack }: PlacementBlocker): number {
  return lack?.amount ?? 0;
}

/**
 * Solutions for the nodes with the fewest obstacles. Each combination of obstacles gets one
 * solution.
 */
export function placementHelp(all: readonly NodeFit[]): readonly string[] {
  const nodes = withoutReserved(all);
  const fewest = Math.min(...nodes.map(({ obstacles }) => obstacles.length));
  const ways = new Map<string, NodeFit>();
  const total = ({ obstacles }: NodeFit): number =>
    obstacles.reduce((sum, obstacle) => sum + shortfallOf(obstacle), 0);
  for (const one of nodes.toSorted((a, b) => total(a) - total(b))) {
    if (one.obstacles.length > fewest) continue;
    const kind = one.obstacles.map(({ key }) => key).join();
    if (!ways.has(kind)) ways.set(kind, one);
  }
  return [...ways.values()]
    .map(({ node, obstacles }) => {
      const isOnlyLack = obstacles.every(({ lack }) => lack !== undefined);
      const parts = obstacles.flatMap(({ lack, help }) =>
        lack
          ? `${isOnlyLack ? "" : "free "}${amountText(lack.name, lack.amount)} more ${lack.name}`
          : (help ?? []),
      );
      if (parts.length < obstacles.length) return "";
      const text = parts.join(", and ");
      return isOnlyLack
        ? `add a node with ${text} than ${node} has free, or let the pod request less`
        : text;
    })
    .filter((way) => way !== "")
    .slice(0, MAX_WAYS);
}
