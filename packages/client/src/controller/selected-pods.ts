/** The pods that a label selector matches. */
import type { Stored } from "@sagong/api";
import type { Pod } from "@sagong/api/gen/core-v1";
import type { LabelSelector } from "@sagong/api/gen/meta-v1";
import { matchesLabels } from "@sagong/api/selectors";
import type { Informer } from "../informer/informer.ts";
import { BY_LABEL, BY_NAMESPACE, labelKey } from "./informer-indexes.ts";

export function selectPods(
  informer: Informer<Pod>,
  namespace: string | undefined,
  selector: LabelSelector | undefined,
): readonly Stored<Pod>[] {
  // One label reduces the number of pods to check.
  const [label] = Object.entries(selector?.matchLabels ?? {});
  const pods = label
    ? informer.index(BY_LABEL).get(labelKey(namespace, label))
    : informer.index(BY_NAMESPACE).get(namespace ?? "");
  return pods.filter(({ metadata }) => matchesLabels(selector, metadata.labels));
}
