/**
 * Nodes are drained one after the other, with a disruption budget. Verified:
 *
 * - `budget-kept`: no eviction deletes a ready pod if fewer than the budget's minimum would remain.
 *   A pod that was lost in another way counts as ready for `LATE_MS`, because the API server may
 *   learn of it late.
 */
import { DEPLOYMENTS, POD_DISRUPTION_BUDGETS } from "@sagong/api";
import type { Pod } from "@sagong/api/gen/core-v1";
import type { PodDisruptionBudget } from "@sagong/api/gen/policy-v1";
import { type Random, randomBelow } from "@sagong/base";
import { describeUnfinishedRollout } from "../describe-unfinished-rollout.ts";
import { isServing } from "../object-facts.ts";
import type { StoreChange } from "../simulated-store.ts";
import type { CheckerContext, Workload, WorkloadChecker, WorkloadPlan } from "../workload.ts";
import { labelledTemplate, NAMESPACE } from "./pod-template.ts";
import { create, deletePod, scheduleActions } from "./user-actions.ts";

const NAME = "web";
const LATE_MS = 30_000;
const DRAIN_LIMIT_MS = 20_000;

export const DISRUPTION_BUDGET: Workload = {
  name: "disruption-budget",
  resources: ["poddisruptionbudgets", "replicasets"],
  plan: planBudgets,
  check: (scene) => new BudgetChecker(scene),
};

function planBudgets(
  random: Random,
  { safetyMs, nodes }: { readonly safetyMs: number; readonly nodes: number },
): WorkloadPlan {
  const below = (limit: number): number => randomBelow(random, limit);
  const replicas = 2 + below(5);
  const selector = { matchLabels: { app: NAME } };
  const metadata = { namespace: NAMESPACE, name: NAME };
  const budget: PodDisruptionBudget = {
    metadata,
    spec: { selector, minAvailable: Math.max(1, replicas - 1 - below(2)) },
  };
  const template = labelledTemplate(NAME, { version: 1, readyMs: 200 + below(3_000) });
  return {
    begin: [
      create(DEPLOYMENTS, { metadata, spec: { replicas, selector, template } } as object as Pod),
      create(POD_DISRUPTION_BUDGETS, budget),
    ],
    steps: scheduleActions(random, safetyMs, () => {
      if (below(4) === 0) return deletePod;
      const request = { verb: "drain", node: below(nodes), limitMs: DRAIN_LIMIT_MS } as const;
      return { kind: "drain", request };
    }),
    settle: [],
  };
}

class BudgetChecker implements WorkloadChecker {
  readonly #scene: CheckerContext;
  readonly #lostMs = new Map<string, number>();

  constructor(scene: CheckerContext) {
    this.#scene = scene;
  }

  onChange({ key, before, after }: StoreChange): void {
    if (!key.startsWith("/pods/") || !before) return;
    // The cast is safe, because the key prefix determines the type.
    const [was, is] = [before, after] as [Pod, Pod | undefined];
    if (!isServing(was) || (is && isServing(is))) return;
    const { world, store, violationLog, askedBy } = this.#scene;
    const { name = "", uid = "" } = was.metadata;
    const isTaken = !is || is.metadata.deletionTimestamp !== undefined;
    // A budget may refuse the eviction, while another client deletes the pod: budgets do not apply
    // to deletions.
    const isDeleted = askedBy("delete", `pods/${name}`) && !isEvicted(was);
    if (!isTaken || isDeleted || !askedBy("evict", `pods/${name}`)) {
      this.#lostMs.set(uid, world.nowMs);
      return;
    }
    const [budget] = store.list("/poddisruptionbudgets/") as PodDisruptionBudget[];
    const least = Number(budget?.spec?.minAvailable ?? 0);
    const left = (store.list("/pods/") as Pod[]).filter(isServing).length;
    const lost = [...this.#lostMs.values()].filter((atMs) => world.nowMs - atMs <= LATE_MS).length;
    if (left + lost >= least) return;
    const text = `${name} was evicted: ${left} are ready (${lost} were lost), less than ${least}`;
    violationLog.recordViolation("budget-kept", text);
  }

  describeMissing(): string | undefined {
    return describeUnfinishedRollout(this.#scene.store);
  }
}

/** Whether an eviction marked the pod. The API does this for every eviction that a budget allows. */
function isEvicted({ status }: Pod): boolean {
  return status?.conditions?.some(({ reason }) => reason === "EvictionByEvictionAPI") ?? false;
}
