import type { PodDisruptionBudgetStatus } from "../../gen/policy-v1.ts";

const TYPE = "DisruptionAllowed";
/**
 * The condition's reason if counting the pods has failed. The counts in the status are then
 * unreliable.
 */
const SYNC_FAILED = "SyncFailed";

/**
 * Adds a condition to the status. The condition explains the counts, or why they could not be
 * computed.
 */
export function withDisruptionAllowed(
  status: PodDisruptionBudgetStatus,
  { nowText, failure }: { readonly nowText: string; readonly failure?: string | undefined },
): PodDisruptionBudgetStatus {
  const isAllowed = failure === undefined && status.disruptionsAllowed > 0;
  const conditions = status.conditions ?? [];
  const old = conditions.find(({ type }) => type === TYPE);
  const now = isAllowed ? "True" : "False";
  const counted = isAllowed ? "SufficientPods" : "InsufficientPods";
  const condition = {
    type: TYPE,
    status: now,
    reason: failure === undefined ? counted : SYNC_FAILED,
    message: failure ?? "",
    observedGeneration: status.observedGeneration,
    // The time changes only when the condition's status does.
    lastTransitionTime: old?.status === now ? old.lastTransitionTime : nowText,
  };
  return { ...status, conditions: [...conditions.filter((one) => one !== old), condition] };
}

/** The reason why a budget allows no disruption, in kube-apiserver's words. */
export function disruptionDeniedReason(name: string, status: PodDisruptionBudgetStatus): string {
  const { conditions = [], currentHealthy, desiredHealthy } = status;
  const told = conditions.find(({ type }) => type === TYPE);
  const why = told?.status === "False" ? told.message : "";
  const subject = `The disruption budget ${name}`;
  if (told?.reason === SYNC_FAILED && why !== "")
    return `${subject} does not allow evicting pods currently because it failed sync: ${why}`;
  if (currentHealthy <= desiredHealthy)
    return `${subject} needs ${desiredHealthy} healthy pods and has ${currentHealthy} currently`;
  const detail = why === "" ? "" : ` (${told?.reason}): ${why}`;
  return `${subject} does not allow evicting pods currently${detail}`;
}
