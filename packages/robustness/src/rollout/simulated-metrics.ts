/**
 * Pod resource usage, as metrics-server would report it. An annotation on the Deployment sets an
 * app's load, and the app's ready pods share that load. Pods on a node without an agent have no
 * metrics.
 */
import type { Deployment } from "@sagong/api/gen/apps-v1";
import type { Pod } from "@sagong/api/gen/core-v1";
import type { PodMetrics } from "@sagong/api/kinds";
import { isServing } from "./object-facts.ts";
import { EPOCH_MS } from "./simulated-process.ts";
import type { SimulatedStore } from "./simulated-store.ts";

/** The load of all pods together, in thousandths of a CPU. Empty means that there are no metrics. */
export const LOAD_ANNOTATION = "simulation/load-milli";

const WINDOW = "15s";
const NANOS_PER_MILLI = 1_000_000;

/** `measured` lists the pods that have a running process on a responsive node. */
export function metricsOf(
  store: SimulatedStore,
  { measured, nowMs }: { readonly measured: readonly Pod[]; readonly nowMs: number },
): readonly PodMetrics[] {
  // The cast is safe, because the key prefix determines the type.
  const deployments = store.list("/deployments/") as Deployment[];
  const uids = new Set(measured.map(({ metadata }) => metadata.uid));
  const pods = store.list("/pods/") as Pod[];
  return deployments.flatMap(({ metadata: { name = "", annotations } }) => {
    const load = annotations?.[LOAD_ANNOTATION] ?? "";
    if (load === "") return [];
    const own = pods.filter((pod) => pod.metadata.labels?.["app"] === name);
    const share = Number(load) / Math.max(1, own.filter(isServing).length);
    return own
      .filter(({ metadata }) => uids.has(metadata.uid))
      .map((pod) => metricsOfPod(pod, { milli: isServing(pod) ? share : 0, nowMs }));
  });
}

function metricsOfPod(
  { metadata: { name, namespace, labels }, spec }: Pod,
  { milli, nowMs }: { readonly milli: number; readonly nowMs: number },
): PodMetrics {
  const timestamp = `${new Date(EPOCH_MS + nowMs).toISOString().slice(0, 19)}Z`;
  const usage = { cpu: `${Math.floor(milli * NANOS_PER_MILLI)}n`, memory: "1Mi" };
  return {
    metadata: { name, namespace, labels, creationTimestamp: timestamp },
    timestamp,
    window: WINDOW,
    containers: (spec?.containers ?? []).map((container) => ({ name: container.name, usage })),
  };
}
