/**
 * Finds the smallest set of pods that must leave a node so that another pod fits
 * (DefaultPreemption's SelectVictimsOnNode). Pure.
 */
import { runFilters, type PreparedFilter } from "../run-filters.ts";
import type { CandidateNode, Refusal } from "../plugin.ts";
import { type PodInfo, priorityOf } from "../pod-info.ts";
import type { BudgetUsage, DisruptionBudgets } from "./disruption-budgets.ts";
import { type Losses, evictionCostOf, startedMs } from "./compare-victims.ts";

export interface Victims {
  /** Victims, most important first. */
  readonly pods: readonly PodInfo[];
  /** Number of victims whose eviction violates a disruption budget. */
  readonly violations: number;
  readonly losses: Losses;
  /** State of the disruption budgets for which the result is valid. */
  readonly shares: readonly BudgetUsage[];
}

export interface VictimSearchInput {
  readonly pod: PodInfo;
  readonly stages: readonly PreparedFilter[];
  /** Nominated pods for which the pod must leave room on this node. */
  readonly waiting: readonly PodInfo[];
  readonly budgets: DisruptionBudgets;
}

const NO_VICTIMS: Refusal = {
  reasons: ["No preemption victims found for incoming pod"],
  resolvable: false,
};

/**
 * Removes all lower-priority pods, and then adds each one back if the new pod still fits. Pods
 * protected by a budget are tried first, and more important pods are tried before less important
 * pods.
 */
export function findVictims(
  node: CandidateNode,
  { pod, stages, waiting, budgets }: VictimSearchInput,
): Victims | Refusal {
  const priority = priorityOf(pod.pod);
  const lesser: PodInfo[] = [];
  for (const one of node.pods()) if (priorityOf(one.pod) < priority) lesser.push(one);
  if (lesser.length === 0) return NO_VICTIMS;
  const trial = node.withoutPods(lesser) as CandidateNode; // A copy of an existing node is also an existing node.
  const gone = new Map(lesser.map((one) => [one.key, one]));
  const judge = (): Refusal | undefined =>
    runFilters(stages, trial, { waiting, gone: [...gone.values()] })?.refusal;
  const refusal = judge();
  if (refusal) return refusal;
  const victims: PodInfo[] = [];
  const keep = (one: PodInfo): boolean => {
    trial.add(one);
    gone.delete(one.key);
    if (!judge()) return true;
    trial.remove(one.key);
    gone.set(one.key, one);
    victims.push(one);
    return false;
  };
  const { violating, allowed, shares } = budgets.split(lesser.toSorted(byImportance));
  const violations = violating.filter((one) => !keep(one)).length;
  for (const one of allowed) keep(one);
  const pods = victims.toSorted(byImportance);
  return { pods, violations, losses: evictionCostOf(pods, violations), shares };
}

/** Sorts pods by higher priority, and then by earlier start. */
function byImportance(a: PodInfo, b: PodInfo): number {
  const difference = priorityOf(b.pod) - priorityOf(a.pod);
  if (difference !== 0) return difference;
  const [startA, startB] = [startedMs(a), startedMs(b)];
  return startA === startB ? 0 : startA - startB;
}
