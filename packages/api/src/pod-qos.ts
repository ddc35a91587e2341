/**
 * A pod's quality-of-service class, which matters when its node runs out of resources
 * (k8s.io/kubernetes pkg/apis/core/helper/qos).
 */
import type { Pod } from "./gen/core-v1.ts";
import { amountOf } from "./types/resource-requirements.ts";

type Resources = { readonly limits?: List; readonly requests?: List } | undefined;
type List = Readonly<Record<string, string>> | undefined;

/** Other resources do not affect the class. */
const COMPUTE = ["cpu", "memory"] as const;

/**
 * Returns Guaranteed, Burstable or BestEffort. Uses the pod-level cpu and memory if they are set,
 * and otherwise those of all containers.
 */
export function qosClass({ spec }: Pod): string {
  const ofPod = spec?.resources;
  const hasOwn = Object.keys({ ...ofPod?.requests, ...ofPod?.limits }).length > 0;
  const parts: readonly Resources[] = hasOwn
    ? [ofPod]
    : [...(spec?.containers ?? []), ...(spec?.initContainers ?? [])].map((one) => one.resources);
  const amounts = (list: "limits" | "requests", name: string): bigint[] =>
    parts.map((part) => amountOf(part?.[list]?.[name]));
  const isAsked = COMPUTE.some((name) =>
    [...amounts("limits", name), ...amounts("requests", name)].some((amount) => amount > 0n),
  );
  if (!isAsked) return "BestEffort";
  const isGuaranteed = COMPUTE.every((name) => {
    const limits = amounts("limits", name);
    return limits.every((limit) => limit > 0n) && sum(limits) === sum(amounts("requests", name));
  });
  return isGuaranteed ? "Guaranteed" : "Burstable";
}

function sum(amounts: readonly bigint[]): bigint {
  return amounts.reduce((total, amount) => total + amount, 0n);
}
