/**
 * Validation of autoscalers: their limits, behavior and metrics (k8s.io/kubernetes
 * pkg/apis/autoscaling/validation).
 */
import { errorText } from "@sagong/base";
import { IDLE_TIMEOUT, parseIdleTimeoutMs } from "../../extensions/scale-to-zero.ts";
import type { HorizontalPodAutoscaler, HPAScalingRules } from "../../gen/autoscaling-v2.ts";
import { parseQuantity } from "../../meta/quantity.ts";
import type { FieldErrors } from "../../validation/field-errors.ts";
import { checkFieldsNotNegative, NOT_NEGATIVE } from "../../validation/validate-amount.ts";
import { validateMetrics, validateScaleTarget } from "./metric-rules.ts";

export function validateAutoscaler(
  { metadata, spec }: HorizontalPodAutoscaler,
  errors: FieldErrors,
): void {
  if (!spec) return errors.required("spec");
  validateIdleTimeout(metadata.annotations?.[IDLE_TIMEOUT], errors);
  const { minReplicas, behavior } = spec;
  const maxReplicas = spec.maxReplicas ?? 0;
  // Kubernetes allows 0 only with an Object or External metric.
  if (minReplicas !== undefined && minReplicas < 0)
    errors.invalid("spec.minReplicas", minReplicas, "must be greater than or equal to 0");
  if (maxReplicas === 0) errors.required("spec.maxReplicas", "must be set and greater than 0");
  else if (maxReplicas < 0)
    errors.invalid("spec.maxReplicas", maxReplicas, "must be greater than or equal to 1");
  if (minReplicas !== undefined && maxReplicas < minReplicas) {
    const why = "must be greater than or equal to `minReplicas`";
    errors.invalid("spec.maxReplicas", maxReplicas, why);
  }
  validateScaleTarget(spec.scaleTargetRef, "spec.scaleTargetRef", errors);
  validateMetrics(spec.metrics ?? [], "spec.metrics", errors);
  for (const direction of ["scaleUp", "scaleDown"] as const) {
    const rules = behavior?.[direction];
    if (rules) validateScaling(rules, `spec.behavior.${direction}`, errors);
  }
}

function validateIdleTimeout(text: string | undefined, errors: FieldErrors): void {
  try {
    parseIdleTimeoutMs(text);
  } catch (error) {
    errors.invalid(`metadata.annotations[${IDLE_TIMEOUT}]`, text, errorText(error));
  }
}

const MAX_WINDOW_SECONDS = 3_600;
const MAX_PERIOD_SECONDS = 1_800;
const SELECTIONS = ["Disabled", "Max", "Min"];
const POLICIES = ["Percent", "Pods"];

function validateScaling(rules: HPAScalingRules, at: string, errors: FieldErrors): void {
  const { stabilizationWindowSeconds: window, selectPolicy, policies = [], tolerance } = rules;
  const windowAt = `${at}.stabilizationWindowSeconds`;
  if (window !== undefined && window < 0)
    errors.invalid(windowAt, window, "must be greater than or equal to zero");
  if (window !== undefined && window > MAX_WINDOW_SECONDS)
    errors.invalid(windowAt, window, `must be less than or equal to ${MAX_WINDOW_SECONDS}`);
  if (selectPolicy !== undefined && !SELECTIONS.includes(selectPolicy))
    errors.notSupported(`${at}.selectPolicy`, selectPolicy, SELECTIONS);
  if (policies.length === 0) errors.required(`${at}.policies`, "must specify at least one Policy");
  for (const [i, { type, value, periodSeconds }] of policies.entries()) {
    const place = `${at}.policies[${i}]`;
    if (!POLICIES.includes(type)) errors.notSupported(`${place}.type`, type, POLICIES);
    for (const [field, amount] of Object.entries({ value, periodSeconds })) {
      if (!(amount > 0)) errors.invalid(`${place}.${field}`, amount, "must be greater than zero");
    }
    if (periodSeconds <= MAX_PERIOD_SECONDS) continue;
    const why = `must be less than or equal to ${MAX_PERIOD_SECONDS}`;
    errors.invalid(`${place}.periodSeconds`, periodSeconds, why);
  }
  if (tolerance !== undefined && (parseQuantity(tolerance) ?? 0n) < 0n)
    errors.invalid(`${at}.tolerance`, tolerance, NOT_NEGATIVE);
}

export function validateAutoscalerStatus(
  { status }: HorizontalPodAutoscaler,
  _before: HorizontalPodAutoscaler,
  errors: FieldErrors,
): void {
  checkFieldsNotNegative(status, ["currentReplicas", "desiredReplicas"], { at: "status", errors });
}
