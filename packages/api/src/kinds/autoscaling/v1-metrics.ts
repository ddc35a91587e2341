/**
 * Converts metrics to and from the format of the autoscaling/v1 annotations. That format has flat
 * names and amounts, while v2 has metric and target objects (k8s.io/api autoscaling/v1, MetricSpec
 * and MetricStatus).
 */
import { omitUndefined } from "@sagong/base";
import type {
  CrossVersionObjectReference,
  MetricIdentifier,
  MetricSpec,
  MetricStatus,
  MetricTarget,
  MetricValueStatus,
} from "../../gen/autoscaling-v2.ts";
import type { LabelSelector } from "../../gen/meta-v1.ts";

const SOURCES = ["containerResource", "external", "object", "pods", "resource"] as const;
type Source = (typeof SOURCES)[number];

interface Metric<S> extends Readonly<Partial<Record<Source, S | undefined>>> {
  readonly type: string;
}

/** All fields that a metric source can have in v2. Each source has some of them. */
interface V2MetricSource {
  readonly name?: string | undefined;
  readonly container?: string | undefined;
  readonly metric?: MetricIdentifier | undefined;
  readonly describedObject?: CrossVersionObjectReference | undefined;
  readonly target?: MetricTarget | undefined;
  readonly current?: MetricValueStatus | undefined;
}

/** All fields that a metric source can have in v1. */
interface V1MetricSource {
  readonly name?: string | undefined;
  readonly container?: string | undefined;
  readonly metricName?: string | undefined;
  readonly selector?: LabelSelector | undefined;
  readonly metricSelector?: LabelSelector | undefined;
  readonly target?: CrossVersionObjectReference | undefined;
  readonly averageValue?: string | undefined;
  readonly targetAverageUtilization?: number | undefined;
  readonly targetAverageValue?: string | undefined;
  readonly targetValue?: string | undefined;
  readonly currentAverageUtilization?: number | undefined;
  readonly currentAverageValue?: string | undefined;
  readonly currentValue?: string | undefined;
}

export type OldMetric = Metric<V1MetricSource>;

/** Go's text for a missing amount. */
const NOTHING = "0";

export function toV1Metric(metric: MetricSpec | MetricStatus): OldMetric {
  return convertSources<V2MetricSource, V1MetricSource>(metric, (source, given) => ({
    ...toV1NameFields(source, given),
    ...(given.target ? toV1Amounts(source, given.target, "target") : {}),
    ...(given.current ? toV1Amounts(source, given.current, "current") : {}),
  }));
}

/** Converts the spec of a metric: the autoscaler's target. */
export function toV2MetricSpec(old: OldMetric): MetricSpec {
  const metric = convertSources<V1MetricSource, V2MetricSource>(old, (source, given) => ({
    ...toV2NameFields(source, given),
    target: targetOf(source, toV2Amounts(source, given, "target")),
  }));
  return metric as MetricSpec; // Each source has its own fields. Rules report missing ones.
}

/** Converts the status of a metric: the measured value. */
export function toV2MetricStatus(old: OldMetric): MetricStatus {
  const metric = convertSources<V1MetricSource, V2MetricSource>(old, (source, given) => ({
    ...toV2NameFields(source, given),
    current: omitUndefined(toV2Amounts(source, given, "current")),
  }));
  return metric as MetricStatus; // Rules report missing fields.
}

function convertSources<From, To extends object>(
  metric: Metric<From>,
  convert: (source: Source, given: From) => To,
): Metric<To> {
  const sources = SOURCES.flatMap((source) => {
    const given = metric[source];
    return given === undefined ? [] : [[source, omitUndefined(convert(source, given))] as const];
  });
  return { type: metric.type, ...Object.fromEntries(sources) };
}

function toV1NameFields(source: Source, given: V2MetricSource): V1MetricSource {
  const { name, container, metric, describedObject: target } = given;
  if (source === "external") return { metricName: metric?.name, metricSelector: metric?.selector };
  return { name, container, metricName: metric?.name, selector: metric?.selector, target };
}

function toV2NameFields(source: Source, given: V1MetricSource): V2MetricSource {
  const { name, container, metricName, target } = given;
  if (source === "resource" || source === "containerResource") return { name, container };
  const selector = source === "external" ? given.metricSelector : given.selector;
  return {
    metric: omitUndefined({ name: metricName ?? "", selector }),
    describedObject: target,
  };
}

type Amounts = Partial<Omit<MetricTarget, "type">>;

function toV1Amounts(
  source: Source,
  { value, averageValue, averageUtilization }: Amounts,
  prefix: "current" | "target",
): V1MetricSource {
  // Some amounts are not pointers in Go, so they are always written.
  const isFound = prefix === "current";
  const amounts: Readonly<Record<Source, V1MetricSource>> = {
    external: {
      [`${prefix}Value`]: value ?? (isFound ? NOTHING : undefined),
      [`${prefix}AverageValue`]: averageValue,
    },
    object: { [`${prefix}Value`]: value ?? NOTHING, averageValue },
    pods: { [`${prefix}AverageValue`]: averageValue ?? NOTHING },
    resource: {
      [`${prefix}AverageUtilization`]: averageUtilization,
      [`${prefix}AverageValue`]: averageValue ?? (isFound ? NOTHING : undefined),
    },
    get containerResource() {
      return this.resource;
    },
  };
  return amounts[source];
}

function toV2Amounts(source: Source, given: V1MetricSource, prefix: "current" | "target"): Amounts {
  return {
    value: given[`${prefix}Value`],
    averageValue: source === "object" ? given.averageValue : given[`${prefix}AverageValue`],
    averageUtilization: given[`${prefix}AverageUtilization`],
  };
}

function targetOf(source: Source, amounts: Amounts): MetricTarget {
  const { value, averageValue, averageUtilization } = amounts;
  if (averageUtilization !== undefined)
    return omitUndefined({ type: "Utilization", averageUtilization, averageValue });
  const isValue = averageValue === undefined && (source === "external" || source === "object");
  return isValue ? { type: "Value", value } : { type: "AverageValue", averageValue };
}
