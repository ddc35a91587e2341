import { type KubeObject, PODS, type Stored } from "@sagong/api";
import type { Pod } from "@sagong/api/gen/core-v1";
import type { LabelSelector } from "@sagong/api/gen/meta-v1";
import { selectorText } from "@sagong/api/selectors";
import { isReady } from "@sagong/api/types";
import { isRecord } from "@sagong/base";
import type { ObjectSession } from "./object-session.ts";

/**
 * The pods that an object selects: ready ones first, then running ones. Within each group, pods
 * that are being deleted come last. Undefined if the object has no selector.
 */
export async function objectPods(
  { calls }: Pick<ObjectSession, "calls">,
  object: KubeObject,
): Promise<readonly Stored<Pod>[] | undefined> {
  const labelSelector = podSelector(object);
  if (labelSelector === undefined) return undefined;
  const { namespace } = object.metadata;
  const { items } = await calls.list(PODS, { namespace, labelSelector });
  const pods = items as readonly Stored<Pod>[]; // The resource determines the type.
  const rank = (pod: Pod): number =>
    (isReady(pod) ? 0 : pod.status?.phase === "Running" ? 2 : 4) +
    (pod.metadata.deletionTimestamp === undefined ? 0 : 1);
  return pods.toSorted((a, b) => rank(a) - rank(b));
}

/** The selector of a workload, or the label map of a service, as text. */
export function podSelector(object: KubeObject): string | undefined {
  const spec: unknown = isRecord(object) ? object["spec"] : undefined;
  const selector = isRecord(spec) ? spec["selector"] : undefined;
  if (!isRecord(selector)) return undefined;
  const isObject = "matchLabels" in selector || "matchExpressions" in selector;
  // The API has these two forms of selectors.
  const text = selectorText((isObject ? selector : { matchLabels: selector }) as LabelSelector);
  return text === "" ? undefined : text;
}
