/**
 * Validation of pods, in addition to the rules that also apply to templates (k8s.io/kubernetes
 * ValidatePodCreate).
 */
import type { Pod } from "../../gen/core-v1.ts";
import { checkPodAnnotations } from "../../types/pod-annotations.ts";
import { checkPodSpec } from "../../types/pod-spec.ts";
import type { FieldErrors } from "../../validation/field-errors.ts";

export function validatePod({ metadata, spec }: Pod, errors: FieldErrors): void {
  const { name = "", annotations } = metadata;
  checkPodAnnotations({ annotations, spec }, "metadata.annotations", errors);
  checkPodSpec(spec, "spec", errors, name);
  if (!spec || spec.serviceAccountName) return;
  for (const [i, { projected }] of (spec.volumes ?? []).entries()) {
    for (const [s, { serviceAccountToken }] of (projected?.sources ?? []).entries()) {
      const at = `spec.volumes[${i}].projected.sources[${s}].serviceAccountToken`;
      const why = "must not be specified when serviceAccountName is not set";
      if (serviceAccountToken) errors.forbidden(at, why);
    }
  }
}

export function validateNewPod({ spec }: Pod, errors: FieldErrors): void {
  // Checked only for new pods, so that existing pods with both fields stay valid.
  for (const list of ["initContainers", "containers"] as const) {
    for (const [i, { volumeDevices = [] }] of (spec?.[list] ?? []).entries()) {
      if (spec?.hostUsers === false && volumeDevices.length > 0)
        errors.forbidden(`spec.${list}[${i}].volumeDevices`, "when `hostUsers` is false");
    }
  }
  if (spec?.ephemeralContainers?.length)
    errors.forbidden("spec.ephemeralContainers", "cannot be set on create");
  if (spec?.nodeName && spec.schedulingGates?.length) {
    const why = "cannot be set until all schedulingGates have been cleared";
    errors.forbidden("spec.nodeName", why);
  }
}
