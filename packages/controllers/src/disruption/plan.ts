/** Calculates the status of a disruption budget from its pods (pkg/controller/disruption). Pure. */
import type { Stored } from "@sagong/api";
import type { Pod } from "@sagong/api/gen/core-v1";
import type { OwnerReference } from "@sagong/api/gen/meta-v1";
import type { PodDisruptionBudget, PodDisruptionBudgetStatus } from "@sagong/api/gen/policy-v1";
import { withDisruptionAllowed } from "@sagong/api/kinds";
import { resolvePercent, timeText } from "@sagong/api/meta";
import { isReady } from "@sagong/api/types";
import { controllerOf } from "@sagong/client/controller";

/** The number of pods that a controller should have. */
export interface OwnerScale {
  readonly uid: string;
  readonly replicas: number;
}

export interface BudgetObservation {
  readonly budget: PodDisruptionBudget;
  /** The pods that the budget selects. */
  readonly pods: readonly Stored<Pod>[];
  /**
   * Scale of a pod's controller. Undefined if the controller does not exist or its kind has no
   * scale.
   */
  readonly scaleOf: (controller: OwnerReference) => OwnerScale | undefined;
  readonly nowMs: number;
}

export interface BudgetPlan {
  readonly status: PodDisruptionBudgetStatus;
  /** Time at which an allowed eviction counts as abandoned. Undefined if no eviction is open. */
  readonly wakeAtMs: number | undefined;
  /**
   * Pods without a controller. Only set if the budget is a percentage of the pods that controllers
   * should have.
   */
  readonly unmanaged: readonly string[];
}

/**
 * If no deletion is observed, a pod counts as disrupted for this long after its eviction was
 * allowed.
 */
export const DELETION_LIMIT_MS = 120_000;

export function planBudget(observation: BudgetObservation): BudgetPlan {
  const { budget, pods, nowMs } = observation;
  const { disruptedPods, wakeAtMs } = pendingDisruptions(observation);
  const before = budget.status ?? NOTHING;
  const expected = countExpectedPods(observation);
  const nowText = timeText(nowMs);
  if ("failure" in expected) {
    const { failure } = expected;
    const status = { ...before, disruptionsAllowed: 0 };
    return {
      status: withDisruptionAllowed(status, { nowText, failure }),
      wakeAtMs,
      unmanaged: [],
    };
  }
  const { expectedPods, desiredHealthy, unmanaged } = expected;
  const currentHealthy = pods.filter(
    (pod) =>
      pod.metadata.deletionTimestamp === undefined &&
      disruptedPods[pod.metadata.name] === undefined &&
      isReady(pod),
  ).length;
  const status = {
    currentHealthy,
    desiredHealthy,
    expectedPods,
    // A budget without pods allows no disruption, because its first pods may exist before they are
    // counted.
    disruptionsAllowed: expectedPods > 0 ? Math.max(0, currentHealthy - desiredHealthy) : 0,
    ...(Object.keys(disruptedPods).length > 0 ? { disruptedPods } : {}),
    observedGeneration: budget.metadata.generation,
    conditions: before.conditions,
  };
  return { status: withDisruptionAllowed(status, { nowText }), wakeAtMs, unmanaged };
}

const NOTHING: PodDisruptionBudgetStatus = {
  currentHealthy: 0,
  desiredHealthy: 0,
  disruptionsAllowed: 0,
  expectedPods: 0,
};

interface ExpectedCounts {
  readonly expectedPods: number;
  readonly desiredHealthy: number;
  readonly unmanaged: readonly string[];
}

function countExpectedPods(
  observation: BudgetObservation,
): ExpectedCounts | { readonly failure: string } {
  const { budget, pods } = observation;
  const { minAvailable, maxUnavailable } = budget.spec ?? {};
  if (maxUnavailable === undefined && typeof minAvailable !== "string") {
    const expectedPods = minAvailable === undefined ? 0 : pods.length;
    return { expectedPods, desiredHealthy: minAvailable ?? 0, unmanaged: [] };
  }
  const scales = new Map<string, number>();
  const unmanaged: string[] = [];
  for (const pod of pods) {
    const controller = controllerOf(pod);
    const { name } = pod.metadata;
    if (!controller) {
      unmanaged.push(name);
      continue;
    }
    const scale = observation.scaleOf(controller);
    if (!scale) return { failure: `found no controller with a scale for pod "${name}"` };
    scales.set(scale.uid, scale.replicas);
  }
  const expectedPods = [...scales.values()].reduce((sum, replicas) => sum + replicas, 0);
  const share = resolvePercent(maxUnavailable ?? minAvailable, expectedPods, "up");
  const desiredHealthy = maxUnavailable === undefined ? share : Math.max(0, expectedPods - share);
  return { expectedPods, desiredHealthy, unmanaged };
}

/** Pods whose eviction was allowed and whose deletion is not observed yet. */
function pendingDisruptions({ budget, pods, nowMs }: BudgetObservation): {
  readonly disruptedPods: Readonly<Record<string, string>>;
  readonly wakeAtMs: number | undefined;
} {
  const known = budget.status?.disruptedPods ?? {};
  const open = pods.flatMap(({ metadata: { name, deletionTimestamp } }) => {
    const since = known[name];
    if (since === undefined || deletionTimestamp !== undefined) return [];
    const endMs = Date.parse(since) + DELETION_LIMIT_MS;
    return endMs > nowMs ? [{ name, since, endMs }] : [];
  });
  return {
    disruptedPods: Object.fromEntries(open.map(({ name, since }) => [name, since])),
    wakeAtMs: open.length === 0 ? undefined : Math.min(...open.map(({ endMs }) => endMs)),
  };
}
