/**
 * Calculates the number of replicas for an autoscaler's target, and the autoscaler's status
 * (pkg/controller/podautoscaler/horizontal.go). Pure.
 */
import type { HorizontalPodAutoscalerSpec, MetricStatus } from "@sagong/api/gen/autoscaling-v2";
import { limitReplicas, type ScalingHistory, withRecommendation } from "./behavior.ts";
import type { ConditionUpdate } from "./conditions.ts";
import {
  type MetricFailure,
  type MetricsObservation,
  type Proposal,
  proposalOf,
} from "./metric-proposals.ts";

export interface ScalingPlan {
  /**
   * The new number of replicas. Undefined if it could not be calculated, in which case the target
   * stays unchanged.
   */
  readonly replicas: number | undefined;
  /** Reason for a change of the number of replicas. */
  readonly reason: string;
  readonly findings: readonly ConditionUpdate[];
  /**
   * Status of each metric, in the order of the autoscaler's metrics. Empty if no metric was read.
   */
  readonly metrics: readonly MetricStatus[];
  readonly failures: readonly { readonly reason: string; readonly message: string }[];
  readonly history: ScalingHistory;
}

/**
 * Returns a plan if the current replica count alone determines it. Undefined if the metrics must
 * decide.
 */
export function planByBounds(
  { minReplicas = 1, maxReplicas }: HorizontalPodAutoscalerSpec,
  { replicas, history }: { readonly replicas: number; readonly history: ScalingHistory },
  isScaledToZero = false,
): ScalingPlan | undefined {
  const plan = { findings: [], metrics: [], failures: [], history };
  if (replicas === 0 && minReplicas !== 0 && !isScaledToZero) {
    const message = "scaling is disabled since the replica count of the target is zero";
    const reason = "ScalingDisabled";
    const finding = { type: "ScalingActive", status: "False", reason, message } as const;
    return { ...plan, replicas, reason: "", findings: [finding] };
  }
  if (replicas > maxReplicas) {
    const reason = "Current number of replicas above Spec.MaxReplicas";
    return { ...plan, replicas: maxReplicas, reason };
  }
  if (replicas < minReplicas) {
    const reason = "Current number of replicas below Spec.MinReplicas";
    return { ...plan, replicas: minReplicas, reason };
  }
  return undefined;
}

export function planByMetrics(
  observation: MetricsObservation,
  history: ScalingHistory,
): ScalingPlan {
  const { spec, replicas: current, nowMs } = observation;
  const answers = (spec.metrics ?? []).map((metric) => proposalOf(metric, observation));
  const proposals = answers.filter((one): one is Proposal => !("failure" in one));
  const failed = answers.filter((one): one is MetricFailure => "failure" in one);
  // A failed metric keeps its place in the list, because kubectl shows each value beside its
  // target.
  const metrics = answers.map((one) => ("failure" in one ? { type: "" } : one.status));
  const failures = failed.map(({ reason, failure }) => ({ reason, message: failure }));
  const [highest] = proposals.toSorted((a, b) => b.replicas - a.replicas);
  const [first] = failed;
  // A failed metric might need more replicas. While it fails, the target may scale up but not down.
  if (!highest || (first && highest.replicas < current)) {
    const plan = { replicas: undefined, reason: "", metrics, history };
    if (!first) return { ...plan, findings: [], failures };
    const { reason, failure, what } = first;
    const message = `the HPA was unable to compute the replica count: ${failure}`;
    const count = `${failed.length} invalid out of ${answers.length}`;
    const summary = {
      reason: "FailedComputeMetricsReplicas",
      message: `invalid metrics (${count}), first error is: failed to get ${what}: ${failure}`,
    };
    const finding = { type: "ScalingActive", status: "False", reason, message } as const;
    return { ...plan, findings: [finding], failures: [...failures, summary] };
  }
  const { replicas: wanted, by } = highest;
  const allowed = limitReplicas({ spec, history, current, wanted, nowMs });
  const active = {
    type: "ScalingActive",
    status: "True",
    reason: "ValidMetricFound",
    message: `the HPA was able to successfully calculate a replica count from ${by}`,
  } as const;
  return {
    replicas: allowed.replicas,
    reason: wanted > current ? `${by} above target` : "All metrics below target",
    findings: [active, ...allowed.findings],
    metrics,
    failures,
    history: withRecommendation(history, { replicas: wanted, atMs: nowMs }),
  };
}

/**
 * The plan for several autoscalers that share a target. No autoscaler scales the target, because
 * they would work against each other.
 */
export function planForSharedTarget(
  selector: string,
  { rivals, history }: { readonly rivals: readonly string[]; readonly history: ScalingHistory },
): ScalingPlan {
  const among = `[${rivals.toSorted().join(" ")}]`;
  const message = `pods by selector ${selector} are controlled by multiple HPAs: ${among}`;
  const reason = "AmbiguousSelector";
  return {
    replicas: undefined,
    reason: "",
    findings: [{ type: "ScalingActive", status: "False", reason, message }],
    metrics: [],
    failures: [{ reason, message }],
    history,
  };
}
