/**
 * Resource usage of nodes and pods, from the node agents' /stats/summary. If a node does not
 * answer, neither the node nor its pods have metrics. Thus autoscalers know that the data is
 * missing.
 */
import { isIntroducedBy, parseEmulatedMinor, type Stored } from "@sagong/api";
import { isSimulatedNode } from "@sagong/api/extensions";
import type { Node, Pod } from "@sagong/api/gen/core-v1";
import {
  additionalVersionOf,
  NODE,
  NODE_METRICS,
  type NodeMetrics,
  POD,
  POD_METRICS,
  type PodMetrics,
  type ResourceUsage,
} from "@sagong/api/kinds";
import { type Clock, errorText, type Logger } from "@sagong/base";
import type { MachineStats, NodeClient, PodStats, StatsSummary } from "@sagong/client/agent";
import type { Registry } from "../registry/registry.ts";
import { askAgent } from "./ask-agent.ts";
import { findAgentAddress } from "./pod-agent.ts";

export interface ResourceMetricsDependencies {
  readonly registry: Registry;
  readonly nodeClient: NodeClient;
  readonly clock: Clock;
  readonly logger: Logger;
}

/** Timeout per node. Slower nodes are omitted. */
const ANSWER_LIMIT_MS = 5_000;
const PATH = "/stats/summary?only_cpu_and_memory=true";
/** Length of an agent's measurement window. It equals metrics-server's resolution. */
const WINDOW = "15s";

/** Registers both metrics resources. Their versions v1beta1 and v1 have the same fields. */
export function serveResourceMetrics(
  dependencies: ResourceMetricsDependencies,
  emulatedVersion?: string,
): void {
  const { registry } = dependencies;
  registry.serveComputed(NODE_METRICS, async () => {
    const found = await findSummaries(dependencies);
    return found.flatMap(({ node, summary }) => nodeMetrics(node, summary) ?? []);
  });
  registry.serveComputed(POD_METRICS, async ({ namespace, labelSelector }) => {
    const query = { namespace, labelSelector, resourceVersion: "0", isLazy: true };
    const pods = new Map<string | undefined, Pod>();
    for (const { metadata } of (await registry.list(POD, query)).items) {
      const { uid, name, labels } = metadata;
      pods.set(uid, { metadata: { name, namespace: metadata.namespace, labels } });
      await registry.pause();
    }
    const found = await findSummaries(dependencies);
    return found.flatMap(({ summary }) =>
      summary.pods.flatMap((stats) => podMetrics(pods.get(stats.podRef.uid), stats) ?? []),
    );
  });
  if (!isIntroducedBy(parseEmulatedMinor(emulatedVersion), { ...NODE_METRICS, version: "v1" }))
    return;
  registry.catalogue.add(additionalVersionOf(NODE_METRICS, "v1"));
  registry.catalogue.add(additionalVersionOf(POD_METRICS, "v1"));
}

interface NodeSummary {
  readonly node: Node;
  readonly summary: StatsSummary;
}

async function findSummaries(dependencies: ResourceMetricsDependencies): Promise<NodeSummary[]> {
  const { items } = await dependencies.registry.list(NODE, { resourceVersion: "0" });
  const real = (items as readonly Stored<Node>[]).filter((node) => !isSimulatedNode(node));
  const found = await Promise.all(
    real.map(async (node) => {
      const summary = await summaryOf(node.metadata.name, dependencies);
      return summary ? [{ node, summary }] : [];
    }),
  );
  return found.flat();
}

async function summaryOf(
  nodeName: string,
  dependencies: ResourceMetricsDependencies,
): Promise<StatsSummary | undefined> {
  try {
    const agent = await findAgentAddress(dependencies.registry, nodeName);
    const summary = await askAgent({ agent, path: PATH, limitMs: ANSWER_LIMIT_MS }, dependencies);
    return summary as StatsSummary; // The kubelet's format for this path.
  } catch (error) {
    dependencies.logger.info("cannot read the resource usage of a node", {
      node: nodeName,
      error: errorText(error),
    });
    return undefined;
  }
}

function nodeMetrics({ metadata }: Node, { node }: StatsSummary): NodeMetrics | undefined {
  const usage = usageOf(node);
  const { name, labels } = metadata;
  const timestamp = node.cpu?.time ?? "";
  return (
    usage && {
      metadata: { name, labels, creationTimestamp: timestamp },
      timestamp,
      window: WINDOW,
      usage,
    }
  );
}

/** Usage of a pod. Undefined if a container has no data, because clients could not notice an incomplete sum. */
function podMetrics(pod: Pod | undefined, { containers }: PodStats): PodMetrics | undefined {
  if (!pod) return undefined;
  const { name, namespace, labels } = pod.metadata;
  const used = containers.map((one) => ({ name: one.name, usage: usageOf(one) }));
  const known = used.flatMap(({ name: container, usage }) =>
    usage ? [{ name: container, usage }] : [],
  );
  if (known.length < used.length) return undefined;
  const timestamp = containers[0]?.cpu?.time ?? "";
  return {
    metadata: { name, namespace, labels, creationTimestamp: timestamp },
    timestamp,
    window: WINDOW,
    containers: known,
  };
}

function usageOf({ cpu, memory }: MachineStats): ResourceUsage | undefined {
  if (cpu?.usageNanoCores === undefined || memory?.workingSetBytes === undefined) return undefined;
  return {
    cpu: `${cpu.usageNanoCores}n`,
    memory: `${Math.round(memory.workingSetBytes / 1_024)}Ki`,
  };
}
