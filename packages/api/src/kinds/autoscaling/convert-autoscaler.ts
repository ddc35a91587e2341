/**
 * Converts autoscalers to and from autoscaling/v1, whose only metric is CPU use. In v1, annotations
 * hold the other v2 fields, with Kubernetes' names and format
 * (pkg/apis/autoscaling/v1/conversion.go). A v1 client therefore loses nothing when it writes back
 * what it has read.
 */
import { isRecord, limitJsonDepth } from "@sagong/base";
import { badRequest } from "../../api-status.ts";
import type { HorizontalPodAutoscaler as Old } from "../../gen/autoscaling-v1.ts";
import type {
  HorizontalPodAutoscaler,
  HorizontalPodAutoscalerBehavior,
  HorizontalPodAutoscalerCondition,
  HPAScalingRules,
  MetricSpec,
  MetricStatus,
} from "../../gen/autoscaling-v2.ts";
import { toV2MetricSpec, type OldMetric, toV1Metric, toV2MetricStatus } from "./v1-metrics.ts";

const PREFIX = "autoscaling.alpha.kubernetes.io";
const METRICS = `${PREFIX}/metrics`;
const BEHAVIOR = `${PREFIX}/behavior`;
const CURRENT_METRICS = `${PREFIX}/current-metrics`;
const CONDITIONS = `${PREFIX}/conditions`;
/**
 * The v1 annotations that hold v2 fields. Objects in v2 have the fields instead of these
 * annotations.
 */
const FIELD_ANNOTATIONS: readonly string[] = [METRICS, BEHAVIOR, CURRENT_METRICS, CONDITIONS];

type Annotations = Readonly<Record<string, string>>;

export function toV1Autoscaler(autoscaler: HorizontalPodAutoscaler): Old {
  const { metadata, spec, status, ...rest } = autoscaler;
  const metrics = spec?.metrics ?? [];
  const cpu = metrics.find(isCpu)?.resource?.target.averageUtilization;
  const others = metrics.filter((one) => !isCpuUtilization(one));
  const { currentMetrics = [], conditions = [], ...report } = status ?? { desiredReplicas: 0 };
  const currentCpu = currentMetrics.find(isCpu)?.resource?.current.averageUtilization;
  const added: Record<string, string> = {
    ...(others.length > 0 && { [METRICS]: JSON.stringify(others.map(toV1Metric)) }),
    ...(spec?.behavior && { [BEHAVIOR]: JSON.stringify(toGoBehavior(spec.behavior)) }),
    ...(currentMetrics.length > 0 && {
      [CURRENT_METRICS]: JSON.stringify(currentMetrics.map(toV1Metric)),
    }),
    ...(conditions.length > 0 && { [CONDITIONS]: JSON.stringify(conditions) }),
  };
  const annotations = { ...withoutFieldAnnotations(metadata.annotations), ...added };
  return {
    ...rest,
    metadata: Object.keys(annotations).length > 0 ? { ...metadata, annotations } : metadata,
    ...(spec && {
      spec: {
        scaleTargetRef: spec.scaleTargetRef,
        minReplicas: spec.minReplicas,
        maxReplicas: spec.maxReplicas,
        ...(cpu === undefined ? {} : { targetCPUUtilizationPercentage: cpu }),
      },
    }),
    ...(status && {
      status: {
        ...report,
        currentReplicas: report.currentReplicas ?? 0,
        ...(currentCpu === undefined ? {} : { currentCPUUtilizationPercentage: currentCpu }),
      },
    }),
  };
}

/** Converts a v1 object to v2. Throws `ApiError` BadRequest if an annotation is malformed. */
export function toV2Autoscaler({ metadata, spec, status, ...rest }: Old): HorizontalPodAutoscaler {
  const annotations = metadata.annotations ?? {};
  const cpu = spec?.targetCPUUtilizationPercentage;
  const others = parseListAnnotation<OldMetric>(annotations, METRICS)?.map(toV2MetricSpec) ?? [];
  const metrics = [...others, ...(cpu === undefined ? [] : [cpuMetric(cpu)])];
  const behavior = parseBehaviorAnnotation(annotations);
  const kept = withoutFieldAnnotations(metadata.annotations);
  return {
    ...rest,
    metadata: { ...metadata, annotations: kept },
    ...(spec && {
      spec: {
        scaleTargetRef: spec.scaleTargetRef,
        minReplicas: spec.minReplicas,
        maxReplicas: spec.maxReplicas,
        ...(metrics.length > 0 ? { metrics } : {}),
        ...(behavior ? { behavior } : {}),
      },
    }),
    ...(status && { status: toV2Status(status, annotations) }),
  };
}

function toV2Status(
  { currentCPUUtilizationPercentage: cpu, ...report }: NonNullable<Old["status"]>,
  annotations: Annotations,
): NonNullable<HorizontalPodAutoscaler["status"]> {
  const currentMetrics: readonly MetricStatus[] | undefined =
    parseListAnnotation<OldMetric>(annotations, CURRENT_METRICS)?.map(toV2MetricStatus) ??
    (cpu === undefined
      ? undefined
      : [{ type: "Resource", resource: { name: "cpu", current: { averageUtilization: cpu } } }]);
  const conditions = parseListAnnotation<HorizontalPodAutoscalerCondition>(annotations, CONDITIONS);
  return {
    ...report,
    ...(currentMetrics ? { currentMetrics } : {}),
    ...(conditions ? { conditions } : {}),
  };
}

export function cpuMetric(averageUtilization: number): MetricSpec {
  const target = { type: "Utilization", averageUtilization };
  return { type: "Resource", resource: { name: "cpu", target } };
}

function isCpu({ type, resource }: MetricSpec | MetricStatus): boolean {
  return type === "Resource" && resource?.name === "cpu";
}

function isCpuUtilization(metric: MetricSpec): boolean {
  return isCpu(metric) && metric.resource?.target.averageUtilization !== undefined;
}

export function withoutFieldAnnotations(
  annotations: Annotations | undefined,
): Annotations | undefined {
  if (!annotations || !FIELD_ANNOTATIONS.some((name) => name in annotations)) return annotations;
  const kept = Object.entries(annotations).filter(([name]) => !FIELD_ANNOTATIONS.includes(name));
  return kept.length > 0 ? Object.fromEntries(kept) : undefined;
}

function parseAnnotation(annotations: Annotations, name: string): unknown {
  const text = annotations[name];
  if (text === undefined) return undefined;
  try {
    return JSON.parse(limitJsonDepth(text));
  } catch {
    throw badRequest(`metadata.annotations[${name}]: expected JSON, found ${JSON.stringify(text)}`);
  }
}

function parseListAnnotation<T>(annotations: Annotations, name: string): readonly T[] | undefined {
  const value = parseAnnotation(annotations, name);
  if (value === undefined || value === null) return undefined;
  if (Array.isArray(value) && value.every(isRecord)) return value as readonly T[]; // Validated later.
  throw badRequest(`metadata.annotations[${name}]: expected a list of objects`);
}

// The `behavior` annotation uses Go's field names instead of the JSON names.

function toGoBehavior({ scaleUp, scaleDown }: HorizontalPodAutoscalerBehavior): object {
  return { ScaleUp: toGoRules(scaleUp), ScaleDown: toGoRules(scaleDown) };
}

function toGoRules(rules: HPAScalingRules | undefined): object | null {
  if (!rules) return null;
  const policies = rules.policies?.map(({ type, value, periodSeconds }) => {
    return { Type: type, Value: value, PeriodSeconds: periodSeconds };
  });
  return {
    StabilizationWindowSeconds: rules.stabilizationWindowSeconds ?? null,
    SelectPolicy: rules.selectPolicy ?? null,
    Policies: policies ?? null,
    Tolerance: rules.tolerance ?? null,
  };
}

function parseBehaviorAnnotation(
  annotations: Annotations,
): HorizontalPodAutoscalerBehavior | undefined {
  const value = parseAnnotation(annotations, BEHAVIOR);
  return isRecord(value) ? (toJsonFieldNames(value) as HorizontalPodAutoscalerBehavior) : undefined; // Validated later.
}

/** Converts Go's field names to JSON names (`PeriodSeconds` to `periodSeconds`) and removes nulls. */
function toJsonFieldNames(value: unknown): unknown {
  if (Array.isArray(value)) return value.map(toJsonFieldNames);
  if (!isRecord(value)) return value;
  const present = Object.entries(value).filter(([, inner]) => inner !== null);
  return Object.fromEntries(
    present.map(([key, inner]) => [
      `${key.charAt(0).toLowerCase()}${key.slice(1)}`,
      toJsonFieldNames(inner),
    ]),
  );
}
