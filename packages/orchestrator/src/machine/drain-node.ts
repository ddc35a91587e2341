/** Removes a node's pods like `kubectl drain`: by eviction, which respects disruption budgets. */
import { ifFound, ignoreApiError, keyOf, keyText, NODES, PODS } from "@sagong/api";
import type { Pod } from "@sagong/api/gen/core-v1";
import { hasEnded, isReady } from "@sagong/api/types";
import type { ObjectClient } from "@sagong/client";
import { ClusterError } from "../layout/options.ts";
import type { StepDependencies } from "../step-dependencies.ts";
import { waitUntil } from "./control-plane-admin.ts";

export interface DrainOptions {
  /** Name of the node. */
  readonly name: string;
  readonly timeoutMs: number;
}

/** Rejects with `ClusterError` if pods remain. Even then the node stays unschedulable. */
export async function drainNode(
  { name, timeoutMs }: DrainOptions,
  { client, ...around }: StepDependencies & { readonly client: ObjectClient },
): Promise<void> {
  await client.patch(NODES, { name }, { spec: { unschedulable: true } }, { type: "merge" });
  let left: readonly Pod[] = [];
  let isAlive = true;
  const isEmpty = async (): Promise<boolean> => {
    // A machine that has just failed counts as ready until the cluster notices its silence.
    if (isAlive && !isReady(await ifFound(client.get(NODES, { name })))) {
      isAlive = false;
      around.say(`${name} does not answer: deleting its pods without waiting for their end`);
    }
    const fieldSelector = `spec.nodeName=${name}`;
    const { items } = await client.list(PODS, { fieldSelector, signal: around.signal });
    left = items.filter((pod) => !isOfDaemonSet(pod) && !hasEnded(pod));
    await Promise.all(left.map((pod) => (isAlive ? evict(pod, client) : deletePod(pod, client))));
    return left.length === 0;
  };
  if (await waitUntil(isEmpty, timeoutMs, around)) return;
  const names = left.map((pod) => keyText(keyOf(pod))).join(", ");
  throw new ClusterError(
    `Cannot drain ${name}: ${names} did not end within ${timeoutMs / 1_000} s; check \`kubectl get poddisruptionbudgets -A\`, or wait longer with --timeout. The node accepts no new pods until you run: kubectl uncordon ${name}`,
  );
}

async function evict(pod: Pod, client: ObjectClient): Promise<void> {
  if (pod.metadata.deletionTimestamp !== undefined) return;
  const { name, namespace } = pod.metadata;
  const eviction = { apiVersion: "policy/v1", kind: "Eviction", metadata: { name, namespace } };
  const request = client.createSubresource(PODS, keyOf(pod), "eviction", eviction);
  // A disruption budget may not allow the eviction yet. The next round tries again.
  await ignoreApiError(request, "NotFound", "TooManyRequests", "Conflict");
}

/**
 * Deletes a pod on a lost machine without a grace period, because no agent will confirm that the
 * pod has stopped.
 */
export async function deletePod(pod: Pod, client: ObjectClient): Promise<void> {
  await ifFound(client.delete(PODS, keyOf(pod), { gracePeriodSeconds: 0 }));
}

function isOfDaemonSet({ metadata }: Pod): boolean {
  return metadata.ownerReferences?.some(({ kind }) => kind === "DaemonSet") ?? false;
}
