/** The pods and workloads behind a service. Pure. */
import {
  DEPLOYMENTS,
  ENDPOINT_SLICES,
  type KubeObject,
  type ObjectKey,
  PODS,
  STATEFUL_SETS,
  type Stored,
} from "@sagong/api";
import type { Pod, Service } from "@sagong/api/gen/core-v1";
import type { EndpointSlice } from "@sagong/api/gen/discovery-v1";
import type { LabelSelector } from "@sagong/api/gen/meta-v1";
import { SERVICE_LABEL } from "@sagong/api/kinds";
import { matchesLabels } from "@sagong/api/selectors";
import { hasEnded, isReady } from "@sagong/api/types";
import { formatList, nameOf } from "../answer.ts";
import type { Facts } from "../facts.ts";

export function matchedPods(facts: Facts, { metadata, spec }: Service): readonly Stored<Pod>[] {
  const { selector: matchLabels = {}, type } = spec ?? {};
  if (Object.keys(matchLabels).length === 0 || type === "ExternalName") return [];
  return facts.select(PODS, metadata.namespace, { matchLabels }) ?? [];
}

export function isActivePod(pod: Pod): boolean {
  return !hasEnded(pod) && pod.metadata.deletionTimestamp === undefined;
}

export function readyPods(facts: Facts, service: Service): readonly Stored<Pod>[] {
  return matchedPods(facts, service).filter((pod) => isActivePod(pod) && isReady(pod));
}

/** The first pod of each controller. Pods without a controller are all kept. */
export function onePerOwner<T extends KubeObject>(pods: readonly T[]): readonly T[] {
  const first = new Map<string | T, T>();
  for (const pod of pods) {
    const key = pod.metadata.ownerReferences?.find(({ controller }) => controller)?.uid ?? pod;
    if (!first.has(key)) first.set(key, pod);
  }
  return [...first.values()];
}

export function slicesOf(
  facts: Facts,
  { namespace, name }: ObjectKey,
): readonly Stored<EndpointSlice>[] | undefined {
  return facts.select(ENDPOINT_SLICES, namespace, { matchLabels: { [SERVICE_LABEL]: name } });
}

export interface SelectedWorkload {
  readonly about: string;
  readonly replicas: number;
  readonly object: KubeObject;
}

/** The deployments and stateful sets whose pods would match a selector. */
export function selectedWorkloads(
  facts: Facts,
  namespace: string | undefined,
  selector: LabelSelector | undefined,
): readonly SelectedWorkload[] {
  const all = [
    ...(facts.list(DEPLOYMENTS, namespace) ?? []).map((one) => ["deployment", one] as const),
    ...(facts.list(STATEFUL_SETS, namespace) ?? []).map((one) => ["statefulset", one] as const),
  ];
  return all
    .filter(([, { spec }]) => matchesLabels(selector, spec?.template?.metadata?.labels))
    .map(([kind, one]) => ({
      about: nameOf(kind, one),
      replicas: one.spec?.replicas ?? 1,
      object: one,
    }));
}

/** Formats the ports of a service: `80 (http) and 9090`. */
export function portsText({ spec }: Service): string {
  const ports = spec?.ports ?? [];
  return formatList(ports.map(({ port, name }) => (name ? `${port} (${name})` : String(port))));
}
