/** Validation that all workload controllers share: replicas, selector, and a template that matches the selector. */
import { equalTrees } from "../../codec/json-tree.ts";
import type { PodTemplateSpec } from "../../gen/core-v1.ts";
import type { LabelSelector } from "../../gen/meta-v1.ts";
import { matchesLabels } from "../../selectors/label-selector.ts";
import { checkPodTemplate } from "../../types/pod-template.ts";
import type { FieldErrors } from "../../validation/field-errors.ts";
import { checkLabelSelector } from "../../validation/label-selector.ts";
import { checkNotNegative } from "../../validation/validate-amount.ts";

const MISMATCH = "`selector` does not match template `labels`";

interface WorkloadSpec {
  readonly replicas?: number | undefined;
  readonly minReadySeconds?: number | undefined;
  readonly selector?: LabelSelector | undefined;
  readonly template?: PodTemplateSpec | undefined;
}

export function validateWorkload(spec: WorkloadSpec | undefined, errors: FieldErrors): void {
  if (!spec) return errors.required("spec");
  checkNotNegative(spec.replicas, "spec.replicas", errors);
  checkNotNegative(spec.minReadySeconds, "spec.minReadySeconds", errors);
  const { template } = spec;
  validateSelectorAndLabels(spec, "deployment", errors);
  checkPodTemplate(template ?? {}, "spec.template", errors);
  validateLongRunningTemplate(template, "ReplicaSet", errors);
}

/**
 * Checks that the selector is set and matches the template's labels. `controller` names the kind in
 * error messages.
 */
export function validateSelectorAndLabels(
  { selector, template }: WorkloadSpec,
  controller: "deployment" | "statefulset" | "daemonset",
  errors: FieldErrors,
): void {
  const labels = template?.metadata?.labels;
  const isEmpty =
    selector !== undefined &&
    Object.keys(selector.matchLabels ?? {}).length === 0 &&
    (selector.matchExpressions ?? []).length === 0;
  const before = errors.causes.length;
  if (selector) checkLabelSelector(selector, "spec.selector", errors);
  else if (controller !== "daemonset") errors.required("spec.selector");
  if (selector && errors.causes.length > before) {
    // An invalid selector is not compared with the labels.
    if (controller !== "daemonset")
      errors.invalid("spec.selector", selector, "invalid label selector");
    return;
  }
  if (isEmpty) {
    errors.invalid("spec.selector", selector, `empty selector is invalid for ${controller}`);
  } else if (!matchesLabels(selector, labels)) {
    // A missing selector matches nothing.
    errors.invalid("spec.template.metadata.labels", labels, MISMATCH);
  }
}

/**
 * These controllers' pods run forever. They must have the restart policy Always and no deadline.
 */
export function validateLongRunningTemplate(
  template: PodTemplateSpec | undefined,
  controller: string,
  errors: FieldErrors,
): void {
  const { restartPolicy, activeDeadlineSeconds } = template?.spec ?? {};
  if (restartPolicy !== undefined && restartPolicy !== "Always")
    errors.notSupported("spec.template.spec.restartPolicy", restartPolicy, ["Always"]);
  if (activeDeadlineSeconds === undefined) return;
  const why = `activeDeadlineSeconds in ${controller} is not Supported`;
  errors.forbidden("spec.template.spec.activeDeadlineSeconds", why);
}

export function checkSelectorUnchanged(
  now: LabelSelector | undefined,
  before: LabelSelector | undefined,
  errors: FieldErrors,
): void {
  if (!equalTrees(now, before)) errors.invalid("spec.selector", now ?? {}, "field is immutable");
}
