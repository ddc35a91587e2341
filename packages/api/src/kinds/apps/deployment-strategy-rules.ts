/** Validation of a Deployment's update strategy (k8s.io/kubernetes pkg/apis/apps/validation). */
import type { Deployment } from "../../gen/apps-v1.ts";
import type { FieldErrors } from "../../validation/field-errors.ts";
import {
  type Amount,
  isZero,
  checkNotNegative,
  validateAmount,
  validateMaxPercent,
} from "../../validation/validate-amount.ts";

const TYPES = ["Recreate", "RollingUpdate"];
const AT = "spec.strategy.rollingUpdate";

export function validateStrategy(spec: Deployment["spec"], errors: FieldErrors): void {
  if (!spec) return;
  const { strategy = {}, minReadySeconds = 0, progressDeadlineSeconds } = spec;
  const { revisionHistoryLimit = 0 } = spec;
  if (strategy.type !== undefined && !TYPES.includes(strategy.type))
    errors.notSupported("spec.strategy", strategy, TYPES);
  if (strategy.type === "Recreate" && strategy.rollingUpdate) {
    const type = "may not be specified when strategy `type` is 'Recreate'";
    errors.forbidden(AT, type);
  } else if (strategy.rollingUpdate) validateRollingUpdate(strategy.rollingUpdate, errors);
  checkNotNegative(revisionHistoryLimit, "spec.revisionHistoryLimit", errors);
  checkNotNegative(progressDeadlineSeconds ?? 0, "spec.progressDeadlineSeconds", errors);
  if (progressDeadlineSeconds !== undefined && progressDeadlineSeconds <= minReadySeconds) {
    const why = "must be greater than minReadySeconds";
    errors.invalid("spec.progressDeadlineSeconds", progressDeadlineSeconds, why);
  }
}

function validateRollingUpdate(
  { maxUnavailable, maxSurge }: { readonly maxUnavailable?: Amount; readonly maxSurge?: Amount },
  errors: FieldErrors,
): void {
  validateAmount(maxUnavailable, `${AT}.maxUnavailable`, errors);
  validateAmount(maxSurge, `${AT}.maxSurge`, errors);
  if (isZero(maxUnavailable) && isZero(maxSurge)) {
    const why = "may not be 0 when `maxSurge` is 0";
    errors.invalid(`${AT}.maxUnavailable`, maxUnavailable ?? 0, why);
  }
  validateMaxPercent(maxUnavailable, `${AT}.maxUnavailable`, errors);
}
