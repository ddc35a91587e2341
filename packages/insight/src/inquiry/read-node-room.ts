/**
 * Reads the free resources of a machine from its kubelet. Works with Sagong's and with other
 * kubelets.
 */
import { ignoreApiError, NODES } from "@sagong/api";
import { toWholeUnits } from "@sagong/api/meta";
import type { KubeletConfiguration, StatsSummary } from "@sagong/client/agent";
import type { ApiCalls } from "@sagong/client/objects";
import { resourcePath } from "@sagong/client/rest";
import type { NodeHeadroom, HeadroomSignal } from "../why/questions.ts";

/** Reads the free resources. Rejects with `ApiError` if the node does not respond. */
export async function readNodeHeadroom(calls: ApiCalls, node: string): Promise<NodeHeadroom> {
  const proxy = resourcePath(NODES, { name: node, subresource: "proxy" });
  // The kubelet responds with its stats summary.
  const summary = (await calls.json({
    method: "GET",
    path: `${proxy}/stats/summary`,
  })) as StatsSummary;
  return headroomOf(summary, await readThresholds(calls, proxy));
}

type Thresholds = NonNullable<KubeletConfiguration["evictionHard"]>;

/**
 * The eviction thresholds. Empty if this user may not read them, or if the node agent is too old.
 */
async function readThresholds(calls: ApiCalls, proxy: string): Promise<Thresholds> {
  const found = (await ignoreApiError(calls.json({ method: "GET", path: `${proxy}/configz` }))) as
    | { readonly kubeletconfig?: KubeletConfiguration }
    | undefined;
  return found?.kubeletconfig?.evictionHard ?? {};
}

function headroomOf({ node, pods }: StatsSummary, thresholds: Thresholds): NodeHeadroom {
  const { fs, memory, rlimit } = node;
  const signals: Record<string, HeadroomSignal> = {};
  const add = (name: string, available: number | undefined, capacity = 0): void => {
    const text = thresholds[name];
    if (available === undefined) return;
    const threshold = text === undefined ? undefined : amountOf(text, capacity);
    signals[name] = { available, capacity, threshold };
  };
  add("nodefs.available", fs?.availableBytes, fs?.capacityBytes);
  add("nodefs.inodesFree", fs?.inodesFree, fs?.inodes);
  const total = (memory?.availableBytes ?? 0) + (memory?.workingSetBytes ?? 0);
  add("memory.available", memory?.availableBytes, total);
  add("pid.available", rlimit && rlimit.maxpid - rlimit.curproc, rlimit?.maxpid);
  return {
    signals,
    pods: pods.map(({ podRef, memory: used, "ephemeral-storage": disk }) => ({
      namespace: podRef.namespace,
      name: podRef.name,
      diskBytes: disk?.usedBytes ?? 0,
      memoryBytes: used?.workingSetBytes ?? 0,
    })),
  };
}

function amountOf(text: string, capacity: number): number {
  return text.endsWith("%") ? (Number(text.slice(0, -1)) / 100) * capacity : toWholeUnits(text);
}
