import type { Pod, PodCondition } from "../../gen/core-v1.ts";

/**
 * Replaces the pod's condition of the same type. `lastTransitionTime` changes only if the
 * condition's status changes.
 */
export function withCondition(pod: Pod, condition: PodCondition, nowText: string): Pod {
  const before = pod.status?.conditions ?? [];
  const old = before.find(({ type }) => type === condition.type);
  const lastTransitionTime = old?.status === condition.status ? old.lastTransitionTime : nowText;
  const others = before.filter((one) => one !== old);
  return {
    ...pod,
    status: { ...pod.status, conditions: [...others, { ...condition, lastTransitionTime }] },
  };
}
