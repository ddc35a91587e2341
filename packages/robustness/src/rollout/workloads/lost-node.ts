/**
 * A machine that is lost for minutes. Verified:
 *
 * - `lost-node-replaced`: when it returns, its pods are already ready on other nodes.
 */
import { DEPLOYMENTS } from "@sagong/api";
import type { Node, Pod } from "@sagong/api/gen/core-v1";
import { type Random, randomBelow } from "@sagong/base";
import { describeUnfinishedRollout } from "../describe-unfinished-rollout.ts";
import { isServing } from "../object-facts.ts";
import type { StoreChange } from "../simulated-store.ts";
import type { CheckerContext, Workload, WorkloadChecker, WorkloadPlan } from "../workload.ts";
import { deploymentWithToleration } from "./deployment-with-toleration.ts";
import { create } from "./user-actions.ts";

const SAFETY_MS = 200_000;
const LOST_MS = 170_000;
const REPLICAS = 4;

export const LOST_NODE: Workload = {
  name: "lost-node",
  resources: ["nodes"],
  safetyMs: SAFETY_MS,
  faults: "own",
  plan: planLostNode,
  check: (scene) => new LostNodeChecker(scene),
};

function planLostNode(random: Random, { nodes }: { readonly nodes: number }): WorkloadPlan {
  const node = randomBelow(random, nodes);
  const atMs = 10_000 + randomBelow(random, 15_000);
  return {
    begin: [create(DEPLOYMENTS, deploymentWithToleration(REPLICAS))],
    steps: [{ atMs, kind: "power-loss", node, downMs: LOST_MS }],
    settle: [],
  };
}

class LostNodeChecker implements WorkloadChecker {
  readonly #scene: CheckerContext;

  constructor(scene: CheckerContext) {
    this.#scene = scene;
  }

  onChange({ key, before, after }: StoreChange): void {
    if (!key.startsWith("/minions/") || !before || !after) return;
    // The cast is safe, because the key prefix determines the type.
    if (readinessOf(before as Node) !== "Unknown" || readinessOf(after as Node) !== "True") return;
    const { store, violationLog } = this.#scene;
    const { name } = after.metadata;
    const pods = (store.list("/pods/") as Pod[]).filter(isServing);
    const elsewhere = pods.filter(({ spec }) => spec?.nodeName !== name).length;
    if (elsewhere >= REPLICAS) return;
    violationLog.recordViolation(
      "lost-node-replaced",
      `${elsewhere} pods are ready without ${name}`,
    );
  }

  describeMissing(): string | undefined {
    return describeUnfinishedRollout(this.#scene.store);
  }
}

function readinessOf({ status }: Node): string | undefined {
  return status?.conditions?.find(({ type }) => type === "Ready")?.status;
}
