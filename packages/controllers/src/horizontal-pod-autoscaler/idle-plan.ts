/**
 * Decides when to scale a workload to zero because its Services are idle, and when to start it
 * again. With an Object or External metric, the metrics decide instead, as in Kubernetes. Pure.
 */
import type { HorizontalPodAutoscalerSpec } from "@sagong/api/gen/autoscaling-v2";
import type { ScalingHistory } from "./behavior.ts";
import type { ConditionUpdate } from "./conditions.ts";
import type { ScalingPlan } from "./plan.ts";

export interface ServiceTraffic {
  /**
   * Time of the last traffic to any of the workload's Services. Undefined if no traffic is known.
   */
  readonly lastUseMs: number | undefined;
  /** The reason why traffic to the workload cannot be observed. */
  readonly obstacle: string | undefined;
}

export interface IdleWorkload extends ServiceTraffic {
  readonly replicas: number;
  readonly maxReplicas: number;
  /** The time since which the workload has had pods. A new workload gets the full idle timeout. */
  readonly runningSinceMs: number;
  readonly timeoutMs: number;
  readonly nowMs: number;
}

/** Metrics that have a value when no pod runs. */
const OUTER_METRICS: readonly string[] = ["External", "Object"];

/** Whether traffic to the Services decides when to scale to and from zero. */
export function stopsWhenIdle({ minReplicas, metrics = [] }: HorizontalPodAutoscalerSpec): boolean {
  return minReplicas === 0 && !metrics.some(({ type }) => OUTER_METRICS.includes(type));
}

/** The time at which the workload stops if nobody uses it until then. Undefined: never. */
export function idleAtMs(workload: IdleWorkload): number | undefined {
  const { replicas, lastUseMs = 0, runningSinceMs, timeoutMs, obstacle } = workload;
  if (replicas === 0 || obstacle !== undefined) return undefined;
  return Math.max(lastUseMs, runningSinceMs) + timeoutMs;
}

/** The plan that starts or stops the workload. Undefined if its other metrics decide. */
export function planByTraffic(
  workload: IdleWorkload,
  history: ScalingHistory,
): ScalingPlan | undefined {
  const { replicas, maxReplicas, lastUseMs, timeoutMs, nowMs, obstacle } = workload;
  const plan = (count: number, reason: string, message: string): ScalingPlan => {
    const finding: ConditionUpdate = { type: "ScalingActive", status: "True", reason, message };
    return {
      replicas: count,
      reason: message,
      findings: [finding],
      metrics: [],
      failures: [],
      history,
    };
  };
  if (replicas > 0) {
    const idleMs = idleAtMs(workload);
    if (idleMs !== undefined && nowMs >= idleMs)
      return plan(0, "ServicesIdle", `no traffic to its Services for ${timeoutMs / 1_000}s`);
    // With at most one replica, metrics cannot change anything. They are also often missing.
    return maxReplicas === 1
      ? plan(1, "ServiceInUse", obstacle ?? "its Services are in use")
      : undefined;
  }
  if (obstacle !== undefined) return plan(1, "ServicesNotObserved", obstacle);
  if (lastUseMs !== undefined && nowMs < lastUseMs + timeoutMs)
    return plan(1, "ServiceInUse", "a connection to one of its Services waits");
  return plan(0, "ServicesIdle", "the first connection to its Services starts a pod");
}
