/**
 * `/sagong/usage/api/v1/…`: the last hour's usage of nodes or pods, added up from the nodes' agents.
 * The user needs the right to read the objects. For nodes, their metrics must be readable too.
 */
import { badRequest, methodNotAllowed, type ServedDefinition, type Stored } from "@sagong/api";
import { requireAccess } from "@sagong/api/access";
import { isSimulatedNode } from "@sagong/api/extensions";
import type { Node, Pod } from "@sagong/api/gen/core-v1";
import { NAMESPACE, NODE, NODE_METRICS, POD, type Verb } from "@sagong/api/kinds";
import { errorText, formatCount } from "@sagong/base";
import {
  addHistories,
  agentAddress,
  type UsageHistory,
  type UsageReport,
} from "@sagong/client/agent";
import { queryText } from "@sagong/client/rest";
import { askAgent } from "./ask-agent.ts";
import { buildAttributes } from "./authorize.ts";
import { sendText } from "./http-exchange.ts";
import type { ResourceCall } from "./resource-request.ts";

type UsageCall = ResourceCall<ServedDefinition>;

/** Maximum number of agents that one request asks. The usage on other nodes is estimated. */
const MAX_NODES = 50;
const ANSWER_LIMIT_MS = 2_000;

const GAPS = {
  kubelet: "a kubelet keeps no past usage",
  silent: "no answer",
  simulated: "the node is simulated",
} as const;

interface NodeAnswer {
  readonly name: string;
  readonly history?: UsageHistory | undefined;
  readonly gap?: keyof typeof GAPS;
}

/** Sends the response, or rejects with `ApiError`. */
export async function handleUsageRequest(call: UsageCall, verb: Verb): Promise<void> {
  const { request, response, info, url, user, server } = call;
  if (request.method !== "GET" || (verb !== "get" && verb !== "list")) throw methodNotAllowed();
  const isOfPods = info.resource === "pods" && info.namespace !== undefined;
  const isKnown = info.group === "" && (isOfPods || info.resource === "nodes");
  if (!isKnown || info.subresource !== undefined || url.searchParams.has("fieldSelector")) {
    throw badRequest(
      `no usage is kept of ${url.path}: expected nodes, or the pods of a namespace, without a fieldSelector`,
    );
  }
  if (!isOfPods) {
    const access = buildAttributes(request, { info, url, verb });
    const { group, version } = NODE_METRICS;
    await requireAccess(server.registry.authorizer, user, { ...access, group, version });
  }
  const report = await (isOfPods ? readPodUsage(call) : readMachineUsage(call));
  await sendText(response, { code: 200, body: JSON.stringify(report), request });
}

async function readMachineUsage(call: UsageCall): Promise<UsageReport> {
  const { name } = call.info;
  const labelSelector = call.url.searchParams.get("labelSelector") ?? undefined;
  const nodes =
    name === undefined
      ? await listNodes(call, labelSelector)
      : [await call.server.registry.get(NODE, { name })];
  // Nodes that share a machine report the same usage, which counts once.
  const machines = [
    ...Map.groupBy(
      nodes,
      ({ metadata, status }) => status?.nodeInfo?.bootID || metadata.name,
    ).values(),
  ].flatMap((sharing) => sharing.find(isReporting) ?? sharing.slice(0, 1));
  const asked = spreadSample(machines);
  const answers = await askNodes(call, asked, {});
  const histories = answers.flatMap(({ history }) => history ?? []);
  const notes = [...estimateNotes(asked.length, machines.length), ...gapNotes(answers)];
  return { history: addHistories(histories, machines.length / asked.length || 1), notes };
}

async function readPodUsage(call: UsageCall): Promise<UsageReport> {
  const { registry } = call.server;
  const { namespace = "", name } = call.info;
  const labelSelector = call.url.searchParams.get("labelSelector") ?? undefined;
  const pod = name === undefined ? undefined : await registry.get(POD, { namespace, name });
  const query = { namespace, labelSelector, resourceVersion: "0" };
  // The kind determines the type.
  const pods = pod ? [pod] : ((await registry.list(POD, query)).items as readonly Stored<Pod>[]);
  const podsOn = Map.groupBy(pods, ({ spec }) => spec?.nodeName ?? "");
  const nodes = await listNodes(call);
  const used = nodes.filter(({ metadata }) => podsOn.has(metadata.name));
  // Any node may have run a pod that was replaced since.
  const asksAll = !pod && nodes.length <= MAX_NODES;
  const asked = asksAll ? nodes : spreadSample(used);
  const { creationTimestamp = "" } = (await registry.get(NAMESPACE, { name: namespace })).metadata;
  const answers = await askNodes(call, asked, {
    namespace,
    labelSelector,
    uid: pod?.metadata.uid,
    createdSinceMs: Date.parse(creationTimestamp) || 0,
  });
  const countPods = (some: readonly Stored<Node>[]): number =>
    some.reduce((sum, { metadata }) => sum + (podsOn.get(metadata.name)?.length ?? 0), 0);
  const histories = answers.flatMap(({ history }) => history ?? []);
  const notes = [
    ...estimateNotes(asked.length, used.length),
    ...(pod || asksAll ? [] : ["Replaced pods count only on nodes that have such pods now."]),
    ...gapNotes(answers.filter((answer) => podsOn.has(answer.name))),
  ];
  return { history: addHistories(histories, countPods(used) / countPods(asked) || 1), notes };
}

/** Omits simulated nodes, which use nothing. */
async function listNodes(
  { server }: UsageCall,
  labelSelector?: string,
): Promise<readonly Stored<Node>[]> {
  const { items } = await server.registry.list(NODE, { labelSelector, resourceVersion: "0" });
  // The kind determines the type.
  return (items as readonly Stored<Node>[]).filter((node) => !isSimulatedNode(node));
}

function askNodes(
  { server }: UsageCall,
  nodes: readonly Stored<Node>[],
  selection: Readonly<Record<string, string | number | undefined>>,
): Promise<readonly NodeAnswer[]> {
  const path = `/stats/usage${queryText({ ...selection, endMs: Math.floor(server.clock.wallMs()) })}`;
  const ask = async (node: Stored<Node>): Promise<NodeAnswer> => {
    const { name } = node.metadata;
    const agent = agentAddress(node);
    if (isSimulatedNode(node)) return { name, gap: "simulated" };
    if (agent?.isKubelet) return { name, gap: "kubelet" };
    if (!agent || !isReporting(node)) return { name, gap: "silent" };
    try {
      const answer = await askAgent({ agent, path, limitMs: ANSWER_LIMIT_MS }, server);
      return { name, history: (answer as Pick<UsageReport, "history">).history }; // The agent's format.
    } catch (error) {
      server.logger.info("cannot read the past usage of a node", {
        node: name,
        error: errorText(error),
      });
      return { name, gap: "silent" };
    }
  };
  return Promise.all(nodes.map(ask));
}

function isReporting({ status }: Node): boolean {
  return !status?.conditions?.some((one) => one.type === "Ready" && one.status === "Unknown");
}

/** Picks at most `MAX_NODES` nodes at equal distances. */
function spreadSample(nodes: readonly Stored<Node>[]): readonly Stored<Node>[] {
  const distance = Math.ceil(nodes.length / MAX_NODES);
  return nodes.filter((_node, index) => index % distance === 0);
}

function estimateNotes(asked: number, all: number): readonly string[] {
  return asked < all ? [`The usage is estimated from ${asked} of ${all} nodes.`] : [];
}

function gapNotes(answers: readonly NodeAnswer[]): readonly string[] {
  return Object.entries(GAPS).flatMap(([gap, reason]) => {
    const [first, ...others] = answers.filter((one) => one.gap === gap);
    if (!first) return [];
    const more = others.length === 0 ? "" : ` and ${formatCount(others.length, "other")}`;
    return [`The usage on node ${first.name}${more} is missing: ${reason}.`];
  });
}
