/** Pod templates of controllers (k8s.io/kubernetes ValidatePodTemplateSpec). */
import type { PodTemplateSpec } from "../gen/core-v1.ts";
import type { FieldErrors } from "../validation/field-errors.ts";
import { checkLabels } from "../validation/label-selector.ts";
import type { TypeDefinition } from "../validation/type-definition.ts";
import { validateAnnotations } from "../validation/validate-annotations.ts";
import { checkPodAnnotations } from "./pod-annotations.ts";
import { checkPodSpec } from "./pod-spec.ts";

export const POD_TEMPLATE: TypeDefinition<PodTemplateSpec> = { check: checkPodTemplate };

/**
 * Checks a template. The rules of a kind may call this earlier, so a template that was already
 * checked is skipped.
 */
export function checkPodTemplate(template: PodTemplateSpec, at: string, errors: FieldErrors): void {
  if (!errors.begin(template)) return;
  const { metadata: { labels, annotations } = {}, spec } = template;
  // Kubernetes reports this path, without `metadata`.
  if (labels) checkLabels(labels, `${at}.labels`, errors);
  validateAnnotations(annotations, `${at}.annotations`, errors);
  checkPodAnnotations({ annotations, spec }, `${at}.annotations`, errors);
  checkPodSpec(spec ?? { containers: [] }, `${at}.spec`, errors);
  if (spec?.ephemeralContainers?.length) {
    const why = "ephemeral containers not allowed in pod template";
    errors.forbidden(`${at}.spec.ephemeralContainers`, why);
  }
}
