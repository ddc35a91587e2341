/**
 * The plan of one run, as plain data that follows from the seed: the cluster's size, the users'
 * actions, and the faults with their times. A plan can be printed, shortened and run again.
 */
import { randomBelow, seededRandom } from "@sagong/base";
import { type ClusterSize, type FaultStep, isNodeFault, planFaults } from "./fault-plan.ts";
import type { UserAction, UserStep, Workload } from "./workload.ts";
import { DEPLOYMENT } from "./workloads/deployment.ts";

export type RolloutStep = UserStep | FaultStep;

export interface RolloutPlan extends ClusterSize {
  /** Maximum one-way delay between an API server and the store. */
  readonly storeDelayMs: number;
  /** Maximum additional delay of a controller's watches. */
  readonly watchDelayMs: number;
  readonly begin: readonly UserAction[];
  readonly steps: readonly RolloutStep[];
  readonly settle: readonly UserAction[];
  /** End of the faults and changes. */
  readonly safetyMs: number;
}

export function planRollout(seed: number, workload: Workload = DEPLOYMENT): RolloutPlan {
  const random = seededRandom(seed);
  const below = (limit: number): number => randomBelow(random, limit);
  const managers = 1 + below(2);
  const schedulers = below(4) === 0 ? 2 : 1;
  const servers = 1 + below(2);
  const nodes = 2 + below(2);
  const safetyMs = (workload.safetyMs ?? 40_000) + below(50_000);
  const size = { servers, managers, schedulers, nodes };
  const { begin, steps: changes, settle } = workload.plan(random, { ...size, safetyMs });
  const resources = ["*", "pods", ...workload.resources];
  const faults = planFaults(random, { size, safetyMs, changes, resources }).filter(
    (fault) => workload.faults === undefined || (workload.faults !== "own" && !isNodeFault(fault)),
  );
  const steps = [...changes, ...faults].toSorted((a, b) => a.atMs - b.atMs);
  const storeDelayMs = below(2) === 0 ? 0 : 3;
  const watchDelayMs = [0, 0, 100, 600][below(4)] ?? 0;
  return { ...size, storeDelayMs, watchDelayMs, begin, steps, settle, safetyMs };
}
