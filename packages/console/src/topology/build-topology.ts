/** Chooses the objects before and behind one object, and turns them into boxes and links. Pure. */
import { addToGroup, formatCount, naturalOrder } from "@sagong/base";
import { stateRank } from "@sagong/insight/state";
import type { Topology, TopologyBox, TopologyMember } from "../protocol/topology.ts";
import { type GraphNode, type NamespaceContents, ObjectGraph } from "./object-graph.ts";
import type { TopologyItem } from "./topology-item.ts";

/** Maximum number of boxes on each side of the current object. */
const MAX_BOXES = 20;
/** Maximum number of objects that a group names. */
const MAX_MEMBERS = 4;
const NODES_ID = "nodes";

export function buildTopology(contents: NamespaceContents): Topology {
  const { current, items } = contents;
  const graph = new ObjectGraph(contents);
  const start = [...graph.nodes.keys()].find((id) => graph.itemsOf(id).includes(current)) ?? "";
  const links = [...graph.links]
    .flatMap(([from, targets]) => [...targets].map((to) => ({ from, to })))
    .filter(({ from, to }) => graph.nodes.has(from) && graph.nodes.has(to));
  const before = reachable(
    start,
    links.map(({ from, to }) => ({ from: to, to: from })),
  );
  const behind = reachable(start, links);
  const ids = new Set([...before.slice(0, MAX_BOXES).toReversed(), ...behind.slice(0, MAX_BOXES)]);
  const boxes = [...ids].flatMap((id) => {
    const node = graph.nodes.get(id);
    return node ? boxOf(id, node, current) : [];
  });
  const shownLinks = links.filter(({ from, to }) => ids.has(from) && ids.has(to));

  const nodeNames = new Set<string>();
  for (const id of behind.slice(0, MAX_BOXES)) {
    const pods = current.type === "pods" && id === start ? [current] : graph.itemsOf(id);
    const names = pods.flatMap(({ node }) => node ?? []);
    if (names.length > 0) shownLinks.push({ from: id, to: NODES_ID });
    for (const name of names) nodeNames.add(name);
  }
  if (nodeNames.size > 0) boxes.push(groupBox(NODES_ID, nodesNamed(nodeNames, items), current));

  const omitted = new Set([...before, ...behind]).size - ids.size;
  const dead = new Set(boxes.filter(isDead).map(({ id }) => id));
  const missing = new Set(boxes.filter(({ isMissing }) => isMissing).map(({ id }) => id));
  return {
    boxes,
    links: shownLinks.map((link) => ({
      ...link,
      isBroken: dead.has(link.to) || missing.has(link.from),
    })),
    notes: omitted > 0 ? [`Not shown: ${formatCount(omitted, "more related object")}.`] : [],
  };
}

/** The topology of a node: its pods, with one group for each namespace. */
export function buildNodeTopology(node: TopologyItem, pods: readonly TopologyItem[]): Topology {
  const namespaces = [...new Set(pods.map(({ namespace = "" }) => namespace))].toSorted();
  const groups = namespaces.slice(0, MAX_BOXES).map((namespace) => {
    const own = pods.filter((pod) => pod.namespace === namespace);
    const box = groupBox(`pods in ${namespace}`, own, node);
    return { ...box, title: `${box.title} in ${namespace}` };
  });
  const omitted = namespaces.length - groups.length;
  return {
    boxes: [...groups, groupBox(NODES_ID, [node], node)],
    links: groups.map(({ id }) => ({ from: id, to: NODES_ID, isBroken: false })),
    notes: omitted > 0 ? [`Not shown: the pods of ${formatCount(omitted, "more namespace")}.`] : [],
  };
}

/** The start, and then everything that its links lead to, nearest first. */
function reachable(
  start: string,
  links: readonly { readonly from: string; readonly to: string }[],
): readonly string[] {
  const targets = new Map<string, string[]>();
  for (const { from, to } of links) addToGroup(targets, from, to);
  const found = new Set([start]);
  for (const id of found) for (const to of targets.get(id) ?? []) found.add(to);
  return [...found];
}

function boxOf(id: string, node: GraphNode, current: TopologyItem): TopologyBox {
  switch (node.kind) {
    case "object":
    case "group":
      return groupBox(id, node.items, current);
    case "unmatched": {
      const members = [{ name: node.selector, state: "failing" } as const];
      const problem = "matches no pod";
      return { id, type: "pods", title: "Pods", members, more: 0, isMissing: true, problem };
    }
    case "named": {
      const { type, kind, namespace, name, isOptional } = node.reference;
      const isMissing = node.isAbsent && !isOptional;
      const member: TopologyMember = {
        name,
        place: { type, namespace, name },
        state: isMissing ? "failing" : undefined,
      };
      const problem = isMissing ? "does not exist" : undefined;
      const detail = node.isAbsent && isOptional ? "optional, and does not exist" : undefined;
      return {
        id,
        type,
        detail,
        title: nounOf(kind),
        members: [member],
        more: 0,
        isMissing,
        problem,
      };
    }
  }
}

function groupBox(id: string, items: readonly TopologyItem[], current: TopologyItem): TopologyBox {
  const { type = "", kind = "" } = items[0] ?? {};
  const rank = (item: TopologyItem): number => (item === current ? -1 : stateRank(item.state));
  // The names of a cron job's jobs and pods contain the time, and the latest ones matter most.
  const direction = id.includes(" of cronjobs.batch/") ? -1 : 1;
  const members = items
    .map((item) => ({ item, rank: rank(item) }))
    .toSorted((a, b) => a.rank - b.rank || direction * naturalOrder(a.item.name, b.item.name))
    .slice(0, MAX_MEMBERS)
    .map(({ item }) => ({
      name: item.name,
      place: { type, namespace: item.namespace, name: item.name },
      state: item.state,
      detail: item.detail,
      isCurrent: item === current,
    }));
  const noun = nounOf(kind);
  const title = items.length > 1 ? formatCount(items.length, noun.toLowerCase()) : noun;
  const detail = items.every((one) => one.detail === items[0]?.detail)
    ? items[0]?.detail
    : undefined;
  return { id, type, title, detail, members, more: items.length - members.length };
}

/** `ConfigMap` becomes `Config map`. */
function nounOf(kind: string): string {
  if (kind === "PersistentVolumeClaim") return "Claim";
  return kind.replaceAll(/(?<=[a-z])[A-Z]/g, (letter) => ` ${letter.toLowerCase()}`);
}

/** A node that the user may not read has no state. */
function nodesNamed(
  names: ReadonlySet<string>,
  items: readonly TopologyItem[],
): readonly TopologyItem[] {
  const known = new Map(items.filter(({ type }) => type === "nodes").map((one) => [one.name, one]));
  const unread = { type: "nodes", kind: "Node", uid: "", owners: [], labels: {} };
  return [...names].map((name) => known.get(name) ?? { ...unread, name });
}

/** Whether the way ends in this box. A failing service or workload passes the blame on. */
function isDead({ type, members, more, isMissing = false }: TopologyBox): boolean {
  const isEnd = type === "pods" || type === "nodes" || type === "persistentvolumeclaims";
  return isMissing || (isEnd && more === 0 && members.every(({ state }) => state === "failing"));
}
