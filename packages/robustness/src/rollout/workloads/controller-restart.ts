/**
 * Runs jobs while the leading controller manager changes every few seconds. Each manager shuts down
 * gracefully while pods are being created, and the next manager takes over. The job guarantees must
 * still hold (`job.ts`): a manager that starts with stale data would create pods twice.
 */
import { type Random, randomBelow } from "@sagong/base";
import type { FaultStep } from "../fault-plan.ts";
import type { Workload, WorkloadPlan } from "../workload.ts";
import { JOB } from "./job.ts";

const FIRST_MS = 5_000;
const DOWN_MS = 1_000;

export const CONTROLLER_RESTART: Workload = {
  ...JOB,
  name: "controller-restart",
  plan: planControllerRestarts,
};

function planControllerRestarts(
  random: Random,
  cluster: Parameters<Workload["plan"]>[1],
): WorkloadPlan {
  const plan = JOB.plan(random, cluster);
  const stops: FaultStep[] = [];
  let atMs = FIRST_MS;
  while (atMs < cluster.safetyMs) {
    for (let i = 0; i < cluster.managers; i++) {
      const who = `controller-manager-${i}`;
      // The other manager has taken over before this one is back.
      stops.push({ atMs: atMs + i * 2 * DOWN_MS, kind: "stop", who, downMs: DOWN_MS });
    }
    atMs += 4_000 + randomBelow(random, 6_000);
  }
  return { ...plan, steps: [...plan.steps, ...stops] };
}
