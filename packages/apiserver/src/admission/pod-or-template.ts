/** Finds the pod template of a workload. Pure. */
import type { KubeObject } from "@sagong/api";
import type { Pod, PodTemplateSpec } from "@sagong/api/gen/core-v1";
import type { PodOrTemplate } from "./pod-security/violation.ts";

/** The resources that have a pod template. */
export const TEMPLATES: readonly string[] = [
  "cronjobs.batch",
  "daemonsets.apps",
  "deployments.apps",
  "jobs.batch",
  "podtemplates",
  "replicasets.apps",
  "replicationcontrollers",
  "statefulsets.apps",
];

/** A workload with a pod template. In a cron job, the pod template is inside the job template. */
interface WithPodTemplate extends KubeObject {
  readonly template?: PodTemplateSpec;
  readonly spec?: {
    readonly containers?: unknown;
    readonly template?: PodTemplateSpec;
    readonly jobTemplate?: { readonly spec?: { readonly template?: PodTemplateSpec } };
  };
}

/** The pod or its template in the object; undefined if there is none. */
export function podOrTemplateOf(object: KubeObject): PodOrTemplate | undefined {
  const { metadata, spec, template } = object as WithPodTemplate; // The resource determines the type.
  if (spec?.containers) return { metadata, spec: (object as Pod).spec ?? { containers: [] } };
  const found = template ?? spec?.template ?? spec?.jobTemplate?.spec?.template;
  return found?.spec ? { metadata: found.metadata, spec: found.spec } : undefined;
}
