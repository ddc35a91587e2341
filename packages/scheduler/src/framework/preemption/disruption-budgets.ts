/**
 * Finds evictions that would violate a disruption budget (DefaultPreemption's
 * filterPodsWithPDBViolation). A budget's status lags behind its pods, and many pods may be evicted
 * during that lag. This class therefore counts healthy pods itself. If it counts N fewer than the
 * status, it allows N fewer disruptions. Pure.
 *
 * DB1 A pod that this scheduler evicts does not count as healthy, whatever its status says until it
 *     is gone.
 */
import { keyOf, keyText } from "@sagong/api";
import type { Pod } from "@sagong/api/gen/core-v1";
import type { PodDisruptionBudget } from "@sagong/api/gen/policy-v1";
import type { LabelMatcher, Labels } from "@sagong/api/selectors";
import { isReady } from "@sagong/api/types";
import { internText } from "@sagong/base";
import type { PodInfo } from "../pod-info.ts";
import { selectorMatcher } from "../selector-matcher.ts";

export interface BudgetSplit {
  /** Pods whose eviction exceeds a budget, given that all previous pods in the list are evicted. */
  readonly violating: readonly PodInfo[];
  readonly allowed: readonly PodInfo[];
  readonly shares: readonly BudgetUsage[];
}

/** Number of a budget's pods that were considered for eviction, and its allowed disruptions. */
export interface BudgetUsage {
  readonly budget: Budget;
  readonly asked: number;
  readonly left: number;
}

interface Budget {
  object: PodDisruptionBudget;
  readonly selects: LabelMatcher;
  healthy: number;
}

/** Healthy pods that no selector can distinguish. */
interface PodClass {
  readonly namespace: string | undefined;
  readonly labels: Labels;
  /** Budgets that select these pods. */
  readonly budgets: Set<Budget>;
  count: number;
}

export class DisruptionBudgets {
  readonly #budgets = new Map<string, Budget>();
  readonly #classes = new Map<string, PodClass>();
  /** Class keys of the healthy pods by `namespace/name`. */
  readonly #healthy = new Map<string, string>();
  readonly #evicted = new Set<string>();
  /** Increases when a budget is added or removed, or when its selector changes. */
  version = 0;

  set(object: PodDisruptionBudget): void {
    const key = keyText(keyOf(object));
    const known = this.#budgets.get(key);
    const { selector } = object.spec ?? {};
    if (known && JSON.stringify(known.object.spec?.selector) === JSON.stringify(selector)) {
      known.object = object;
      return;
    }
    this.delete(object);
    const { matchLabels = {}, matchExpressions = [] } = selector ?? {};
    // An empty selector protects no pods from preemption. The eviction API differs: there it does
    // protect pods.
    if (Object.keys(matchLabels).length + matchExpressions.length === 0) return;
    const budget = { object, selects: selectorMatcher(selector), healthy: 0 };
    this.#budgets.set(key, budget);
    for (const one of this.#classes.values())
      if (budgetSelectsPod(budget, one)) addToBudget(budget, one);
  }

  delete(object: PodDisruptionBudget): void {
    const key = keyText(keyOf(object));
    const budget = this.#budgets.get(key);
    this.version++;
    this.#budgets.delete(key);
    if (budget) for (const { budgets } of this.#classes.values()) budgets.delete(budget);
  }

  /** Updates the counts with the current state of a pod. */
  setPod(pod: Pod): void {
    const name = keyText(keyOf(pod));
    const { namespace, labels, deletionTimestamp } = pod.metadata;
    const isHealthy = isReady(pod) && deletionTimestamp === undefined && !this.#evicted.has(name);
    const key = isHealthy ? JSON.stringify([namespace, labels]) : undefined;
    const before = this.#healthy.get(name);
    if (key === before) return;
    if (before !== undefined) this.#removeHealthyPod(name, before);
    if (key === undefined) return;
    const found = this.#classes.get(key) ?? this.#createClass(key, { namespace, labels });
    this.#healthy.set(internText(name), internText(key));
    found.count++;
    for (const budget of found.budgets) budget.healthy++;
  }

  deletePod(pod: Pod): void {
    const name = keyText(keyOf(pod));
    this.#evicted.delete(name);
    const key = this.#healthy.get(name);
    if (key !== undefined) this.#removeHealthyPod(name, key);
  }

  /** Counts the pod as evicted. */
  markEvicted(pod: Pod): void {
    const name = keyText(keyOf(pod));
    const key = this.#healthy.get(name);
    if (key !== undefined) this.#removeHealthyPod(name, key);
    this.#evicted.add(name);
  }

  /** Counts the pod again, because its eviction failed. */
  unmarkEvicted(pod: Pod): void {
    this.#evicted.delete(keyText(keyOf(pod)));
    this.setPod(pod);
  }

  /**
   * Splits pods by whether their eviction violates a budget. Both lists keep the order of `pods`.
   */
  split(pods: readonly PodInfo[]): BudgetSplit {
    if (this.#budgets.size === 0) return { violating: [], allowed: pods, shares: [] };
    const asked = new Map<Budget, number>();
    const violating: PodInfo[] = [];
    const allowed: PodInfo[] = [];
    for (const pod of pods) {
      const { name = "" } = pod.pod.metadata;
      let violates = false;
      for (const budget of this.#budgets.values()) {
        if (!budgetSelectsPod(budget, pod)) continue;
        // The budget's status already counts this pod.
        if (budget.object.status?.disruptedPods?.[name] !== undefined) continue;
        const count = (asked.get(budget) ?? 0) + 1;
        asked.set(budget, count);
        if (count > this.#disruptionsAllowed(budget)) violates = true;
      }
      (violates ? violating : allowed).push(pod);
    }
    const shares = Array.from(asked, ([budget, count]) => {
      return { budget, asked: count, left: this.#disruptionsAllowed(budget) };
    });
    return { violating, allowed, shares };
  }

  /** Whether the same pods would still be split in the same way. */
  isSplitStillValid(shares: readonly BudgetUsage[]): boolean {
    return shares.every(({ budget, asked, left }) => {
      const now = this.#disruptionsAllowed(budget);
      return Math.min(now, asked) === Math.min(left, asked);
    });
  }

  #disruptionsAllowed({ object: { metadata, status }, healthy }: Budget): number {
    const { disruptionsAllowed = 0, currentHealthy = 0, disruptedPods = {} } = status ?? {};
    let now = healthy;
    for (const name of Object.keys(disruptedPods))
      if (this.#healthy.has(keyText({ namespace: metadata.namespace, name }))) now--;
    return Math.max(0, disruptionsAllowed - Math.max(0, currentHealthy - now));
  }

  #createClass(key: string, identity: Pick<PodClass, "labels" | "namespace">): PodClass {
    const fresh = { ...identity, budgets: new Set<Budget>(), count: 0 };
    this.#classes.set(key, fresh);
    for (const budget of this.#budgets.values())
      if (budgetSelectsPod(budget, fresh)) addToBudget(budget, fresh);
    return fresh;
  }

  #removeHealthyPod(name: string, key: string): void {
    this.#healthy.delete(name);
    const found = this.#classes.get(key);
    if (!found) return;
    found.count--;
    for (const budget of found.budgets) budget.healthy--;
    if (found.count === 0) this.#classes.delete(key);
  }
}

function budgetSelectsPod(
  { object, selects }: Budget,
  { namespace, labels }: Pick<PodClass, "labels" | "namespace">,
): boolean {
  return object.metadata.namespace === namespace && selects(labels);
}

function addToBudget(budget: Budget, pods: PodClass): void {
  pods.budgets.add(budget);
  budget.healthy += pods.count;
}
