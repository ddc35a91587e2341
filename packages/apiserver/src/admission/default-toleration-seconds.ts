/**
 * DefaultTolerationSeconds: by default, pods stay for five minutes on a node that is not ready or
 * unreachable. May add to `spec.tolerations`. Also runs on updates, because clients that apply
 * their original manifest omit these tolerations.
 */
import type { Pod, Toleration } from "@sagong/api/gen/core-v1";
import type { AdmissionPlugin } from "./admission.ts";

const KEYS = ["node.kubernetes.io/not-ready", "node.kubernetes.io/unreachable"];
const SECONDS = 300;

export const DEFAULT_TOLERATION_SECONDS: AdmissionPlugin = {
  name: "DefaultTolerationSeconds",
  operations: ["create", "update"],
  resources: ["pods"],
  admit: ({ object }) => {
    const pod = object as Pod; // The plug-in runs only for this resource.
    if (!pod.spec) return pod;
    const { tolerations = [] } = pod.spec;
    const missing = KEYS.filter((key) => !tolerations.some(matchesTaintKey(key)));
    if (missing.length === 0) return pod;
    const all = [...tolerations, ...missing.map(toleration)];
    return { ...pod, spec: { ...pod.spec, tolerations: all } };
  },
};

function matchesTaintKey(key: string): (one: Toleration) => boolean {
  return (one) =>
    (one.key === key || one.key === undefined) &&
    (one.effect === "NoExecute" || one.effect === undefined);
}

function toleration(key: string): Toleration {
  return { key, operator: "Exists", effect: "NoExecute", tolerationSeconds: SECONDS };
}
