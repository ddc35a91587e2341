/** Calculates the number of replicas for custom and external metrics. Pure. */
import type { MetricSpec, MetricTarget, MetricValueStatus } from "@sagong/api/gen/autoscaling-v2";
import { canonicalQuantity, toMilliUnits } from "@sagong/api/meta";
import { isReady } from "@sagong/api/types";
import { externalMetricFailure } from "./external-metric-failure.ts";
import type { ExternalReading } from "./external-metrics.ts";
import type { MetricFailure, MetricsObservation, Proposal } from "./metric-proposals.ts";
import type { Failure } from "./pod-groups.ts";
import { replicasByUsage, type Tolerance } from "./replica-calculator.ts";

interface MetricProposal {
  readonly replicas: number;
  readonly current: MetricValueStatus;
}

export function externalMetricProposal(
  metric: MetricSpec,
  {
    observation,
    tolerance,
    reading,
  }: {
    readonly observation: MetricsObservation;
    readonly tolerance: Tolerance;
    readonly reading: ExternalReading | undefined;
  },
): MetricFailure | Proposal {
  const { type, pods, object, external } = metric;
  const { namespace } = observation;
  const refuse = ({ failure }: Failure): MetricFailure =>
    externalMetricFailure(metric, { namespace, failure });
  if (!reading) return refuse({ failure: "" });
  if ("failure" in reading) return refuse(reading);
  const sum = reading.values.reduce((total, { milli }) => total + milli, 0);
  if (type === "Pods" && pods) {
    const found = proposeByPodsMetric(pods.target, { reading, observation, tolerance });
    if ("failure" in found) return refuse(found);
    const status = { type, pods: { metric: pods.metric, current: found.current } };
    return { replicas: found.replicas, by: `pods metric ${pods.metric.name}`, status };
  }
  const { target, metric: identifier } = object ?? external ?? {};
  if (!target || !identifier) return refuse({ failure: "" });
  const found = proposeByValueMetric(target, { milli: sum, observation, tolerance });
  if ("failure" in found) return refuse(found);
  const { replicas, current } = found;
  if (object) {
    const { describedObject } = object;
    const status = { type, object: { describedObject, metric: identifier, current } };
    return { replicas, by: `${describedObject.kind} metric ${identifier.name}`, status };
  }
  const status = { type, external: { metric: identifier, current } };
  return { replicas, by: `external metric ${identifier.name}`, status };
}

interface PodsMetricInput {
  readonly reading: Exclude<ExternalReading, Failure>;
  readonly observation: MetricsObservation;
  readonly tolerance: Tolerance;
}

/**
 * Calculates replicas from one value per pod, in the same way as for the usage of a resource
 * without requests.
 */
function proposeByPodsMetric(
  { averageValue }: MetricTarget,
  { reading, observation, tolerance }: PodsMetricInput,
): MetricProposal | Failure {
  const timestamp = new Date(observation.nowMs).toISOString();
  const metrics = reading.values.map(({ name, milli }) => ({
    metadata: { name, namespace: observation.namespace },
    timestamp,
    window: "0s",
    containers: [{ name: "", usage: { cpu: "0", memory: `${milli}m` } }],
  }));
  const target = { averageMilli: toMilliUnits(averageValue) };
  const found = replicasByUsage({ ...observation, metrics, resource: "memory", target, tolerance });
  if ("failure" in found) return found;
  const current = { averageValue: canonicalQuantity(`${found.averageMilli}m`) };
  return { replicas: found.replicas, current };
}

interface ValueMetricInput {
  readonly milli: number;
  readonly observation: MetricsObservation;
  readonly tolerance: Tolerance;
}

function proposeByValueMetric(
  { value, averageValue }: MetricTarget,
  { milli, observation, tolerance }: ValueMetricInput,
): MetricProposal | Failure {
  const { replicas, pods } = observation;
  const isWithin = (ratio: number): boolean =>
    1 - tolerance.down <= ratio && ratio <= 1 + tolerance.up;
  if (value !== undefined) {
    const ratio = milli / toMilliUnits(value);
    const ready = pods.filter((pod) => pod.status?.phase === "Running" && isReady(pod)).length;
    const wanted = Math.ceil(replicas === 0 ? ratio : ratio * ready);
    const current = { value: canonicalQuantity(`${milli}m`) };
    return { replicas: replicas > 0 && isWithin(ratio) ? replicas : wanted, current };
  }
  if (averageValue === undefined)
    return {
      failure: "invalid metric source: neither a value target nor an average value target was set",
    };
  const target = toMilliUnits(averageValue);
  const isEnough = replicas > 0 && isWithin(milli / (target * replicas));
  const average = Math.ceil(milli / Math.max(replicas, 1));
  const current = { averageValue: canonicalQuantity(`${average}m`) };
  return { replicas: isEnough ? replicas : Math.ceil(milli / target), current };
}
