/**
 * Reads the objects around one object. Pods and other numerous objects are read as rows of the
 * shared tables, which the console keeps up to date.
 */
import { ignoreApiError, type KubeObject, qualifiedResource, type Resource } from "@sagong/api";
import type { ServerResource } from "@sagong/client/objects";
import { Inquiry } from "@sagong/insight/inquiry";
import { stateOf } from "@sagong/insight/status";
import type { Answer } from "@sagong/insight/why";
import type { ObjectLocation } from "../../protocol/objects.ts";
import type { Topology } from "../../protocol/topology.ts";
import { buildNodeTopology, buildTopology } from "../../topology/build-topology.ts";
import { markProblems } from "../../topology/mark-problems.ts";
import {
  DATA_TYPES,
  idOf,
  itemOf,
  ROUTING_TYPES,
  type TopologyItem,
  WORKLOAD_TYPES,
} from "../../topology/topology-item.ts";
import type { ClusterAccess } from "../cluster-access.ts";
import { findTopOwner } from "../find-top-owner.ts";

/** Types whose whole objects are needed, for their references and selectors. */
const WHOLE_TYPES: readonly string[] = [...ROUTING_TYPES, ...WORKLOAD_TYPES];
const ROW_TYPES: readonly string[] = [
  ...DATA_TYPES,
  "replicasets.apps",
  "jobs.batch",
  "pods",
  "nodes",
];
/** In a larger namespace, only the states of the objects are shown, and not the answers of `why`. */
const MAX_EXPLAINED_PODS = 1_000;
const MAX_EXPLAINED_BOXES = 10;
/** Maximum number of pods and jobs without an owner whose references are read. */
const MAX_LOOSE_OBJECTS = 30;

/** Undefined if the user may not list the type. */
type Items = readonly TopologyItem[] | undefined;

export async function readTopology(
  place: ObjectLocation,
  cluster: ClusterAccess,
): Promise<Topology> {
  const { resource, key } = await cluster.locate(place);
  const current = itemWithState(resource, await cluster.session.calls.get(resource, key));
  const { namespace } = key;
  if (current.type === "nodes") return readNodeTopology(current, cluster);
  if (namespace === undefined) return { boxes: [], links: [], notes: [] };
  const served = new Map(
    cluster.session.resources.listableResources().map((one) => [qualifiedResource(one), one]),
  );
  const types = [...WHOLE_TYPES, ...ROW_TYPES].filter((type) => served.has(type));
  const [top, lists] = await Promise.all([
    ifAllowed(findTopOwner(place, cluster)),
    Promise.all(types.map((type) => readItems(type, namespace, cluster))),
  ]);
  const listed = lists.flatMap((list) => list ?? []);
  const whole = new Map((await readLooseObjects(listed, cluster)).map((one) => [one.uid, one]));
  if (top) whole.set(top.object.metadata.uid ?? "", itemWithState(top.resource, top.object));
  // The row of a pod has its status in words.
  const detail = listed.find(({ uid }) => uid === current.uid)?.detail;
  const start = { ...current, detail: current.detail ?? detail };
  whole.set(start.uid, start);
  const items = [...whole.values(), ...listed.filter(({ uid }) => !whole.has(uid))];
  const completeTypes = new Set(types.filter((_, index) => lists[index]));
  const topology = buildTopology({ current: start, items, completeTypes });
  const isSmall = (lists[types.indexOf("pods")]?.length ?? 0) <= MAX_EXPLAINED_PODS;
  const unread = types.filter((type) => !completeTypes.has(type)).map((type) => type.split(".")[0]);
  return {
    ...markProblems(topology, isSmall ? await explainBoxes(topology, cluster) : new Map()),
    notes: [
      ...topology.notes,
      ...(unread.length > 0 ? [`Not readable: ${unread.join(", ")}.`] : []),
    ],
  };
}

async function readNodeTopology(node: TopologyItem, cluster: ClusterAccess): Promise<Topology> {
  const resource = await cluster.resource("pods");
  const fieldSelector = `spec.nodeName=${node.name}`;
  const { items } = await cluster.session.calls.list(resource, { fieldSelector });
  const pods = items.map((pod) => itemWithState(resource, pod));
  return buildNodeTopology(node, pods);
}

async function readItems(type: string, namespace: string, cluster: ClusterAccess): Promise<Items> {
  const resource = await cluster.resource(type);
  if (ROW_TYPES.includes(type)) {
    return readRows(resource, resource.namespaced ? namespace : undefined, cluster);
  }
  const list = await ifAllowed(cluster.session.calls.list(resource, { namespace }));
  return list?.items.map((object) => itemWithState(resource, object));
}

async function readRows(
  resource: ServerResource,
  namespace: string | undefined,
  cluster: ClusterAccess,
): Promise<Items> {
  const { source, release } = cluster.tables.acquire({ resource, namespace });
  try {
    await source.waitUntilLoaded();
    if (source.failure) return undefined;
    const columns = source.columns.map(({ name }) => name);
    const [status, node] = [columns.indexOf("Status"), columns.indexOf("Node")];
    const [type, { kind }] = [qualifiedResource(resource), resource];
    return [...source.rows.values()].map(({ name, uid, owners, labels, health, cells }) => {
      const detail =
        health === "healthy" || health === "completed" ? undefined : textOf(cells[status]);
      return {
        type,
        kind,
        namespace,
        name,
        uid,
        owners,
        labels,
        state: health,
        detail,
        node: textOf(cells[node]),
      };
    });
  } finally {
    release();
  }
}

/** Pods and jobs without an owner have no template elsewhere that tells their references. */
async function readLooseObjects(
  items: readonly TopologyItem[],
  cluster: ClusterAccess,
): Promise<readonly TopologyItem[]> {
  const loose = items.filter(
    ({ kind, owners }) => (kind === "Pod" || kind === "Job") && owners.length === 0,
  );
  const read = loose.slice(0, MAX_LOOSE_OBJECTS).map(async (item) => {
    const { resource, key } = await cluster.locate(item);
    const object = await ifAllowed(cluster.session.calls.get(resource, key));
    return object ? { ...item, references: itemOf(resource, object).references } : item;
  });
  return Promise.all(read);
}

async function explainBoxes(
  { boxes }: Topology,
  cluster: ClusterAccess,
): Promise<ReadonlyMap<string, Answer>> {
  const inquiry = new Inquiry(cluster.session);
  const answers = new Map<string, Answer>();
  const places = boxes
    .filter(({ type, isMissing }) => WHOLE_TYPES.includes(type) && !isMissing)
    .flatMap(({ members }) => members[0]?.place ?? []);
  for (const place of places.slice(0, MAX_EXPLAINED_BOXES)) {
    const { resource, key } = await cluster.locate(place);
    const result = await ifAllowed(inquiry.why(resource, key));
    if (result) answers.set(idOf(place), result.answer);
  }
  return answers;
}

function itemWithState(resource: Resource, object: KubeObject): TopologyItem {
  return itemOf(resource, object, stateOf(object));
}

function textOf(cell: unknown): string | undefined {
  return typeof cell === "string" && cell !== "" && cell !== "<none>" ? cell : undefined;
}

/** Resolves with undefined if the user may not read the data, or if it is gone. */
async function ifAllowed<T>(reading: Promise<T>): Promise<T | undefined> {
  return ignoreApiError(reading, "Forbidden", "NotFound");
}
