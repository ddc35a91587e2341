/** A Deployment whose pods leave a tainted node quickly. */
import type { Deployment } from "@sagong/api/gen/apps-v1";
import { labelledTemplate, NAMESPACE } from "./pod-template.ts";

const NAME = "web";
/** Replaces the default of 300 s. */
const TOLERATION_SECONDS = 5;

export function deploymentWithToleration(
  replicas: number,
  tolerationSeconds: number = TOLERATION_SECONDS,
): Deployment {
  const template = labelledTemplate(NAME, { version: 1 });
  const tolerations = ["not-ready", "unreachable"].map((state) => ({
    key: `node.kubernetes.io/${state}`,
    operator: "Exists",
    effect: "NoExecute",
    tolerationSeconds,
  }));
  return {
    metadata: { namespace: NAMESPACE, name: NAME },
    spec: {
      replicas,
      selector: { matchLabels: { app: NAME } },
      template: { ...template, spec: { containers: [], ...template.spec, tolerations } },
    },
  };
}
