import type { Condition } from "../../gen/meta-v1.ts";

/** Conditions of an object that no controller has processed yet. */
export function pendingConditions(...types: readonly string[]): readonly Condition[] {
  return types.map((type) => ({
    type,
    status: "Unknown",
    reason: "Pending",
    message: "Waiting for controller",
    lastTransitionTime: "1970-01-01T00:00:00Z",
  }));
}

export function conditionText(conditions: readonly Condition[] | undefined, type: string): string {
  return conditions?.find((one) => one.type === type)?.status ?? "";
}
