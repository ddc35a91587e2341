/**
 * Calculates the number of replicas that each metric of an autoscaler calls for. Messages have the
 * same words as in Kubernetes. Pure.
 */
import type {
  HorizontalPodAutoscalerSpec,
  MetricSpec,
  MetricStatus,
  MetricTarget,
  MetricValueStatus,
} from "@sagong/api/gen/autoscaling-v2";
import type { Pod } from "@sagong/api/gen/core-v1";
import type { PodMetrics } from "@sagong/api/kinds";
import { canonicalQuantity, toMilliUnits } from "@sagong/api/meta";
import { externalMetricProposal } from "./external-metric-proposal.ts";
import type { ExternalReading } from "./external-metrics.ts";
import type { Failure } from "./pod-groups.ts";
import { replicasByUsage, toleranceOf, type UsageTarget } from "./replica-calculator.ts";

export interface MetricsObservation {
  readonly spec: HorizontalPodAutoscalerSpec;
  readonly namespace: string;
  /** Current number of replicas. */
  readonly replicas: number;
  /** Pods that the scale target selects. */
  readonly pods: readonly Pod[];
  /** Metrics of these pods, or the reason why there are none. */
  readonly metrics: readonly PodMetrics[] | Failure;
  /** Values from other metrics servers. The order is that of the autoscaler's metrics. */
  readonly readings?: readonly (ExternalReading | undefined)[];
  readonly nowMs: number;
}

export interface Proposal {
  readonly replicas: number;
  /** Description of the metric for messages. */
  readonly by: string;
  readonly status: MetricStatus;
}

export interface MetricFailure extends Failure {
  readonly reason: string;
  /** Describes the missing value. Used in a message that summarizes several metrics. */
  readonly what: string;
}

export function proposalOf(
  metric: MetricSpec,
  observation: MetricsObservation,
): Proposal | MetricFailure {
  const { type, resource, containerResource } = metric;
  if (type === "Resource" && resource) {
    const { name, target } = resource;
    const found = proposeByResourceUsage({ name, target }, observation);
    const [reason, what] = ["FailedGetResourceMetric", `${name} resource metric value`];
    if ("failure" in found) return { ...found, reason, what };
    const { replicas, current, unit } = found;
    const status = { type, resource: { name, current } };
    return { replicas, by: `${name} resource${unit}`, status };
  }
  if (type === "ContainerResource" && containerResource) {
    const { name, container, target } = containerResource;
    const found = proposeByResourceUsage({ name, container, target }, observation);
    const [reason, what] = ["FailedGetContainerResourceMetric", `${name} container metric value`];
    if ("failure" in found) return { ...found, reason, what };
    const { replicas, current, unit } = found;
    const status = { type, containerResource: { name, container, current } };
    return { replicas, by: `${name} container resource${unit}`, status };
  }
  const index = observation.spec.metrics?.indexOf(metric) ?? -1;
  const reading = observation.readings?.[index];
  return externalMetricProposal(metric, {
    observation,
    tolerance: toleranceOf(observation.spec),
    reading,
  });
}

interface ResourceMetric {
  readonly name: string;
  readonly container?: string;
  readonly target: MetricTarget;
}

interface ResourceProposal {
  readonly replicas: number;
  readonly current: MetricValueStatus;
  readonly unit: string;
}

function proposeByResourceUsage(
  use: ResourceMetric,
  observation: MetricsObservation,
): ResourceProposal | Failure {
  const { name: resource, container } = use;
  const { averageValue, averageUtilization } = use.target;
  const target: UsageTarget | undefined =
    averageValue !== undefined
      ? { averageMilli: toMilliUnits(averageValue) }
      : averageUtilization !== undefined
        ? { utilizationPercent: averageUtilization }
        : undefined;
  if (!target) {
    const why = "neither an average utilization target nor an average value (usage) target was set";
    return { failure: `invalid resource metric source: ${why}` };
  }
  const { metrics, spec } = observation;
  const found =
    "failure" in metrics
      ? { failure: `unable to get metrics for resource ${resource}: ${metrics.failure}` }
      : replicasByUsage({
          ...observation,
          metrics,
          resource,
          container,
          target,
          tolerance: toleranceOf(spec),
        });
  const isShare = "utilizationPercent" in target;
  if ("failure" in found) {
    const failure = `failed to get ${resource} ${isShare ? "utilization" : "usage"}: ${found.failure}`;
    return { failure };
  }
  const { replicas, averageMilli, utilizationPercent } = found;
  return {
    replicas,
    current: {
      ...(isShare ? { averageUtilization: utilizationPercent } : {}),
      averageValue: canonicalQuantity(`${averageMilli}m`),
    },
    unit: isShare ? " utilization (percentage of request)" : "",
  };
}
