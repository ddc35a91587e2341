/** Conditions in the status of an autoscaler. Pure. */
import type { HorizontalPodAutoscalerCondition } from "@sagong/api/gen/autoscaling-v2";

export interface ConditionUpdate {
  readonly type: "AbleToScale" | "ScalingActive" | "ScalingLimited";
  readonly status: "True" | "False";
  readonly reason: string;
  readonly message: string;
}

/**
 * Merges findings into the conditions. A later finding replaces an earlier one of the same type.
 * The transition time only changes with the condition's status.
 */
export function mergeConditions(
  before: readonly HorizontalPodAutoscalerCondition[],
  findings: readonly ConditionUpdate[],
  nowText: string,
): readonly HorizontalPodAutoscalerCondition[] {
  const conditions = new Map(before.map((one) => [one.type, one]));
  for (const finding of new Map(findings.map((one) => [one.type, one])).values()) {
    const old = conditions.get(finding.type);
    const isSame = old?.status === finding.status;
    const lastTransitionTime = isSame ? old.lastTransitionTime : nowText;
    conditions.set(finding.type, { ...finding, lastTransitionTime });
  }
  return [...conditions.values()];
}
