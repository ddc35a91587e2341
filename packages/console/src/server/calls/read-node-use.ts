/** Reads what the pods of a node request, and what they use at present. */
import { isApiError, NODES, PODS, type Stored } from "@sagong/api";
import type { Node, Pod } from "@sagong/api/gen/core-v1";
import { errorText } from "@sagong/base";
import type { PodStats, StatsSummary } from "@sagong/client/agent";
import type { ObjectSession } from "@sagong/client/objects";
import { stateOf } from "@sagong/insight/status";
import { amountsOf, podRequests } from "@sagong/scheduler/framework";
import type { ResourceAmounts, NodeUsage, PodUsage } from "../../protocol/nodes.ts";
import type { ObjectLocation } from "../../protocol/objects.ts";
import type { ClusterAccess } from "../cluster-access.ts";

export async function readNodeUse(
  { name }: ObjectLocation,
  { session }: ClusterAccess,
): Promise<NodeUsage> {
  const fieldSelector = `spec.nodeName=${name},status.phase!=Succeeded,status.phase!=Failed`;
  const [node, { items }, stats] = await Promise.all([
    session.calls.get(NODES, { name }),
    session.calls.list(PODS, { fieldSelector }),
    readStats(session, name),
  ]);
  const { allocatable } = (node as Node).status ?? {}; // The resource determines the type.
  const used = new Map(stats.pods.map((pod) => [pod.podRef.uid, pod]));
  const pods = (items as readonly Stored<Pod>[]).map((pod) =>
    podUse(pod, used.get(pod.metadata.uid)),
  );
  return {
    allocatable: toAmounts(amountsOf(allocatable)),
    pods: pods.toSorted((a, b) => sizeOf(b) - sizeOf(a)),
    unknown: stats.error,
  };
}

/** The summary of the node's kubelet. Users may lack the right to read it. */
async function readStats(
  { calls }: ObjectSession,
  node: string,
): Promise<{ readonly pods: readonly PodStats[]; readonly error?: string }> {
  const path = `/api/v1/nodes/${encodeURIComponent(node)}/proxy/stats/summary`;
  try {
    const { pods } = (await calls.json({ method: "GET", path })) as StatsSummary; // The kubelet's type.
    return { pods };
  } catch (error) {
    if (isApiError(error)) return { pods: [], error: errorText(error) };
    throw error;
  }
}

function podUse(pod: Pod, stats: PodStats | undefined): PodUsage {
  const { namespace = "", name = "" } = pod.metadata;
  const { cpu, memory } = stats ?? {};
  return {
    namespace,
    name,
    health: stateOf({ ...pod, apiVersion: "v1", kind: "Pod" }) ?? "progressing",
    requested: toAmounts(podRequests(pod)),
    used: stats && {
      cpu: Math.ceil((cpu?.usageNanoCores ?? 0) / 1_000_000),
      memoryBytes: memory?.workingSetBytes ?? 0,
    },
  };
}

function toAmounts({ cpu = 0, memory = 0 }: Readonly<Record<string, number>>): ResourceAmounts {
  return { cpu, memoryBytes: memory };
}

function sizeOf({ used, requested }: PodUsage): number {
  return Math.max(used?.memoryBytes ?? 0, requested.memoryBytes);
}
