/** Reads and changes the pod template of a workload of any kind. Pure. */
import type { KubeObject } from "@sagong/api";
import type { PodTemplateSpec } from "@sagong/api/gen/core-v1";

export interface WorkloadObject extends KubeObject {
  readonly spec?: { readonly template?: PodTemplateSpec };
}

/** Undefined if the object is not a workload. */
export function templateOf(object: WorkloadObject): PodTemplateSpec | undefined {
  return object.spec?.template;
}

/** A value of undefined removes the annotation. */
export function withTemplateAnnotations(
  object: WorkloadObject,
  changes: Readonly<Record<string, string | undefined>>,
): WorkloadObject {
  const template = templateOf(object) ?? {};
  const entries = Object.entries({ ...template.metadata?.annotations, ...changes });
  const annotations = Object.fromEntries(
    entries.flatMap(([name, value]) => (value === undefined ? [] : [[name, value]])),
  );
  const metadata = { ...template.metadata, annotations };
  return { ...object, spec: { ...object.spec, template: { ...template, metadata } } };
}
