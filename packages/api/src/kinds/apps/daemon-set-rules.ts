/** Validation of daemon sets (k8s.io/kubernetes pkg/apis/apps/validation). */
import type { DaemonSet } from "../../gen/apps-v1.ts";
import { checkPodTemplate } from "../../types/pod-template.ts";
import type { FieldErrors } from "../../validation/field-errors.ts";
import {
  isZero,
  checkNotNegative,
  validateAmount,
  validateMaxPercent,
} from "../../validation/validate-amount.ts";
import { validateLongRunningTemplate, validateSelectorAndLabels } from "./workload-rules.ts";

const TYPES = ["RollingUpdate", "OnDelete"];

export function validateDaemonSet({ spec }: DaemonSet, errors: FieldErrors): void {
  if (!spec) return errors.required("spec");
  const { template, updateStrategy: strategy } = spec;
  validateSelectorAndLabels(spec, "daemonset", errors);
  checkPodTemplate(template ?? {}, "spec.template", errors);
  validateLongRunningTemplate(template, "DaemonSet", errors);
  checkNotNegative(spec.minReadySeconds, "spec.minReadySeconds", errors);
  if (strategy?.type !== undefined && !TYPES.includes(strategy.type))
    errors.notSupported("spec.updateStrategy", strategy, TYPES);
  else if (strategy?.type !== "OnDelete") validateRollingUpdate(strategy?.rollingUpdate, errors);
  checkNotNegative(spec.revisionHistoryLimit, "spec.revisionHistoryLimit", errors);
}

type RollingUpdateLimits = NonNullable<
  NonNullable<DaemonSet["spec"]>["updateStrategy"]
>["rollingUpdate"];

/**
 * Exactly one of `maxUnavailable` and `maxSurge` must be non-zero. A node's old pod is removed
 * either before or after the new pod starts.
 */
function validateRollingUpdate(rolling: RollingUpdateLimits, errors: FieldErrors): void {
  const { maxUnavailable, maxSurge } = rolling ?? {};
  const at = "spec.updateStrategy.rollingUpdate";
  for (const [field, amount] of Object.entries({ maxUnavailable, maxSurge })) {
    validateAmount(amount, `${at}.${field}`, errors);
    validateMaxPercent(amount, `${at}.${field}`, errors);
  }
  if (isZero(maxUnavailable) && isZero(maxSurge))
    errors.required(`${at}.maxUnavailable`, "cannot be 0 when maxSurge is 0");
  if (!isZero(maxUnavailable) && !isZero(maxSurge))
    errors.invalid(`${at}.maxSurge`, maxSurge, "may not be set when maxUnavailable is non-zero");
}
