/**
 * One run: a control plane of the real parts (registry, watch caches, informers, controllers,
 * scheduler, leader election, the agent's status manager and heartbeat) in virtual time. Changes
 * and faults follow a plan from the seed. A quiet phase follows, in which every rollout must
 * finish.
 *
 *   plan ─▶ safety: users' changes and faults, every change of the store judged
 *        ─▶ liveness: all is healed, the last template works: converged within `LIVENESS_MS`
 */
import type { Violation } from "../history/history.ts";
import type { TraceEvent } from "../trace/trace.ts";
import { SimulatedWorld } from "../world/simulated-world.ts";
import { RolloutCluster } from "./rollout-cluster.ts";
import { planRollout, type RolloutPlan } from "./rollout-plan.ts";
import { workloadNamed } from "./workloads/all-workloads.ts";

export interface SimulateRolloutOptions {
  /** The seed, which must be a safe integer. */
  readonly seed: number;
  /** The name of the workload in `workloads/all-workloads.ts`. Default: Deployments. */
  readonly workload?: string | undefined;
  /** Replaces the plan derived from the seed, to replay a shorter plan. */
  readonly plan?: RolloutPlan;
  /** Number of final events to keep. The digest still covers all events. */
  readonly keepEvents?: number;
}

export interface RolloutResult {
  readonly seed: number;
  readonly plan: RolloutPlan;
  readonly violations: readonly Violation[];
  readonly digest: string;
  readonly simulatedMs: number;
  /** Number of changes of the store that were checked. */
  readonly operations: number;
  readonly faultsByKind: Readonly<Record<string, number>>;
  readonly events: readonly TraceEvent[];
}

/**
 * Enough time to roll out ten replicas one by one with minReadySeconds, plus the longest backoff
 * after an outage.
 */
const LIVENESS_MS = 240_000;
/** Time for which the final state must not change. */
const STABLE_MS = 3_000;

export async function simulateRollout(options: SimulateRolloutOptions): Promise<RolloutResult> {
  const { seed, keepEvents = 0 } = options;
  const workload = workloadNamed(options.workload);
  const { plan = planRollout(seed, workload) } = options;
  const world = new SimulatedWorld(seed, { keepEvents });
  const cluster = new RolloutCluster(world, plan, workload);
  for (const step of plan.steps) {
    world.after(step.atMs, () => cluster.take(step));
  }
  await world.runUntil(plan.safetyMs);
  cluster.heal(plan.settle);
  const untilMs = world.nowMs + LIVENESS_MS;
  const isDone = (): boolean => cluster.describeMissing() === undefined;
  for (;;) {
    if (!(await world.runUntilTrue(isDone, untilMs))) break;
    await world.runUntil(world.nowMs + STABLE_MS);
    if (isDone()) break;
  }
  const missing = cluster.describeMissing();
  if (missing !== undefined) {
    const text = `not converged ${LIVENESS_MS} ms after the last fault: ${missing}`;
    cluster.violationLog.recordViolation("rollout-converges", text);
  }
  cluster.end();
  return {
    seed,
    plan,
    violations: cluster.violationLog.violations,
    digest: world.digestValue(),
    simulatedMs: world.nowMs,
    operations: cluster.changes,
    faultsByKind: cluster.faultsByKind,
    events: world.trace.events,
  };
}
