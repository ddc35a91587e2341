import { POD_CHECK_CONDITION } from "@sagong/api/extensions";
import type { NodeCondition } from "@sagong/api/gen/core-v1";
import { timeText } from "@sagong/api/meta";

/** Returns the pod check failure that a Node's conditions report. */
export function reportedFailure(conditions: readonly NodeCondition[]): string | undefined {
  return conditions.find(({ type }) => type === POD_CHECK_CONDITION)?.message;
}

/** Adds, updates or removes the condition of a failed pod check. Pure. */
export function withPodCheck(
  conditions: readonly NodeCondition[],
  { failure, nowMs }: { readonly failure: string | undefined; readonly nowMs: number },
): NodeCondition[] {
  const others = conditions.filter(({ type }) => type !== POD_CHECK_CONDITION);
  if (failure === undefined) return others;
  const now = timeText(nowMs);
  const since = conditions.find(({ type }) => type === POD_CHECK_CONDITION)?.lastTransitionTime;
  const own = {
    type: POD_CHECK_CONDITION,
    status: "True",
    reason: "ProbeFailed",
    message: failure,
  };
  return [...others, { ...own, lastHeartbeatTime: now, lastTransitionTime: since ?? now }];
}
