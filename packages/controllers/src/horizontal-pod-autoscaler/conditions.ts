/** Conditions in the status of an autoscaler. Pure. */
import type {
  HorizontalPodAutoscaler,
  HorizontalPodAutoscalerCondition,
} from "@sagong/api/gen/autoscaling-v2";

export interface ConditionUpdate {
  readonly type: "AbleToScale" | "ScaledToZero" | "ScalingActive" | "ScalingLimited";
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

/** Whether the autoscaler has stopped its target. A target that a user stopped stays stopped. */
export function hasScaledToZero({ status }: HorizontalPodAutoscaler): boolean {
  return (status?.conditions ?? []).some(
    (one) => one.type === "ScaledToZero" && one.status === "True",
  );
}

export function scaledToZeroCondition(isZero: boolean): ConditionUpdate {
  return {
    type: "ScaledToZero",
    status: isZero ? "True" : "False",
    reason: isZero ? "ScaledToZero" : "NotScaledToZero",
    message: `the HPA controller ${isZero ? "scaled" : "did not scale"} the workload to zero`,
  };
}
