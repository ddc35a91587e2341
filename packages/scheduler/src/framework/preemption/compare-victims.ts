/**
 * Compares nodes by the cost of evicting their victims (kube-scheduler's pickOneNodeForPreemption).
 * Pure.
 */
import { type PodInfo, priorityOf } from "../pod-info.ts";

/** Criteria in order of importance. Smaller values are better. */
export type Losses = readonly number[];

/**
 * Added to each priority to make it positive. Otherwise two victims with priority -5 would count as
 * a smaller loss than one.
 */
const PRIORITY_RANGE = 2 ** 31;

/**
 * Returns the cost of evicting these victims. `victims` are sorted by importance. `violations`
 * counts the victims that violate a disruption budget.
 */
export function evictionCostOf(victims: readonly PodInfo[], violations: number): Losses {
  const highest = victims[0] ? priorityOf(victims[0].pod) : 0;
  return [
    violations,
    highest,
    victims.reduce((sum, { pod }) => sum + priorityOf(pod) + PRIORITY_RANGE, 0),
    victims.length,
    -earliestStartMs(victims.filter(({ pod }) => priorityOf(pod) === highest)),
  ];
}

export function isLowerCost(losses: Losses, others: Losses): boolean {
  for (let i = 0; i < losses.length; i++) {
    const loss = losses[i] ?? 0;
    const other = others[i] ?? 0;
    if (loss !== other) return loss < other;
  }
  return false;
}

function earliestStartMs(pods: readonly PodInfo[]): number {
  return pods.reduce(
    (earliest, one) => Math.min(earliest, startedMs(one)),
    Number.POSITIVE_INFINITY,
  );
}

/** Start time of a pod. A pod that has not started yet counts as younger than all others. */
export function startedMs({ pod }: PodInfo): number {
  const { startTime } = pod.status ?? {};
  return startTime === undefined ? Number.POSITIVE_INFINITY : Date.parse(startTime);
}
