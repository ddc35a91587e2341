/** Reads the last hour's resource usage of the cluster, of a node, or of pods. */
import { isApiError, NODES, PODS } from "@sagong/api";
import type { ResourceHistory, UsageReport, UsageSeries } from "../agent/usage-history.ts";
import { queryText, resourcePath } from "../rest/rest-path.ts";
import type { ApiCalls } from "./api-calls.ts";
import { ObjectError } from "./object-error.ts";
import { explainIfUnsupported } from "./past-session.ts";

export type UsageTarget =
  /** Without a name: all machines. */
  | { readonly kind: "nodes"; readonly name?: string }
  | { readonly kind: "pod"; readonly namespace: string; readonly name: string }
  /** Includes pods that were replaced during the hour. */
  | { readonly kind: "pods"; readonly namespace: string; readonly labelSelector: string };

export interface ClusterResourceUsage {
  readonly used: number;
  readonly capacity: number;
  /** The usage during the last hour, in steps of 15 seconds. */
  readonly series: UsageSeries;
}

/** A resource is undefined if it is not measured. An agent measures CPU after 15 seconds. */
export interface ClusterUsage {
  /** In thousandths of a CPU. */
  readonly cpu?: ClusterResourceUsage | undefined;
  /** In bytes. */
  readonly memory?: ClusterResourceUsage | undefined;
  /** In bytes. */
  readonly disk?: ClusterResourceUsage | undefined;
  /** Sentences that say what is missing or estimated. */
  readonly notes: readonly string[];
}

/** Missing rights, and API servers that keep no usage, are reported in `notes`. */
export async function readUsage(calls: ApiCalls, target: UsageTarget): Promise<UsageReport> {
  const path = `/sagong/usage${pathOf(target)}`;
  try {
    const answer = await explainIfUnsupported(calls.json({ method: "GET", path }));
    return answer as UsageReport; // The server's response format.
  } catch (error) {
    if (error instanceof ObjectError) {
      return { notes: ["This API server keeps no past usage. That needs Sagong's API server."] };
    }
    if (!isApiError(error, "Forbidden")) throw error;
    return { notes: [`The usage cannot be read: ${error.message}`] };
  }
}

/**
 * Reads the usage of all machines with one request. In a large cluster, the API server asks only
 * some of the nodes, and estimates the rest.
 */
export async function readClusterUsage(calls: ApiCalls): Promise<ClusterUsage> {
  const { history, notes } = await readUsage(calls, { kind: "nodes" });
  const { cpu, memory, disk } = history ?? {};
  return { cpu: latestOf(cpu), memory: latestOf(memory), disk: latestOf(disk), notes };
}

function latestOf(history: ResourceHistory | undefined): ClusterResourceUsage | undefined {
  const step = history?.used.findLastIndex((value) => value !== null) ?? -1;
  const [used, capacity] = [history?.used[step], history?.limit[step]];
  if (!history || typeof used !== "number" || typeof capacity !== "number") return undefined;
  return { used, capacity, series: history.used };
}

function pathOf(target: UsageTarget): string {
  if (target.kind === "nodes") return resourcePath(NODES, { name: target.name });
  const { namespace } = target;
  if (target.kind === "pod") return resourcePath(PODS, { namespace, name: target.name });
  return resourcePath(PODS, { namespace }) + queryText({ labelSelector: target.labelSelector });
}
