/** Validates the annotations of add-ons in pods and pod templates. Changes nothing. */
import { invalid } from "@sagong/api";
import { FieldErrors } from "@sagong/api/validation";
import type { AdmissionPlugin } from "./admission.ts";
import { podOrTemplateOf, TEMPLATES } from "./pod-or-template.ts";

/** Kubernetes reports the paths in templates without `metadata`. */
const PATHS: Readonly<Record<string, string>> = {
  cronjobs: "spec.jobTemplate.spec.template",
  pods: "metadata",
  podtemplates: "template",
};

export function podAnnotations(
  findError: (key: string, value: string) => string | undefined,
): AdmissionPlugin {
  return {
    name: "PodAnnotations",
    operations: ["create", "update"],
    resources: ["pods", ...TEMPLATES],
    // A write of a status may also change annotations.
    subresources: ["status"],
    validate: ({ kind, object, before }) => {
      const annotations = podOrTemplateOf(object)?.metadata?.annotations;
      if (!annotations) return;
      const stored = before && podOrTemplateOf(before)?.metadata?.annotations;
      const at = `${PATHS[kind.resource] ?? "spec.template"}.annotations`;
      const errors = new FieldErrors();
      for (const [key, value] of Object.entries(annotations)) {
        const why = stored?.[key] === value ? undefined : findError(key, value);
        if (why !== undefined) errors.invalid(`${at}[${key}]`, value, why);
      }
      if (errors.causes.length > 0) throw invalid(kind, object.metadata.name ?? "", errors.causes);
    },
  };
}
