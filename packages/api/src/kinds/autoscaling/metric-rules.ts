/** Validation of an autoscaler's metrics and their targets. */
import type {
  CrossVersionObjectReference,
  MetricIdentifier,
  MetricSpec,
  MetricTarget,
} from "../../gen/autoscaling-v2.ts";
import { dnsLabelError, pathSegmentErrors } from "../../meta/names.ts";
import { parseQuantity } from "../../meta/quantity.ts";
import type { FieldErrors } from "../../validation/field-errors.ts";

/** Maps each metric type to the field that holds its details. The checks run in this order. */
const SOURCES = new Map([
  ["Object", "object"],
  ["External", "external"],
  ["Pods", "pods"],
  ["Resource", "resource"],
  ["ContainerResource", "containerResource"],
] as const);
type Source = "containerResource" | "external" | "object" | "pods" | "resource";

const TYPES = [...SOURCES.keys()].toSorted();

export function validateMetrics(
  metrics: readonly MetricSpec[],
  at: string,
  errors: FieldErrors,
): void {
  for (const [i, metric] of metrics.entries()) validateMetric(metric, `${at}[${i}]`, errors);
}

function validateMetric(metric: MetricSpec, at: string, errors: FieldErrors): void {
  const { type } = metric;
  if (!type) errors.required(`${at}.type`, "must specify a metric source type");
  const expected = new Map<string, Source>(SOURCES).get(type);
  if (expected === undefined) errors.notSupported(`${at}.type`, type, TYPES);
  const given = [...SOURCES.values()].filter((source) => metric[source] !== undefined);
  const [first] = given;
  if (first !== undefined) SOURCE_RULES[first](metric, `${at}.${first}`, errors);
  if (expected !== undefined && metric[expected] === undefined) {
    const why = "must populate information for the given metric source";
    errors.required(`${at}.${expected}`, why);
  }
  if (given.length === 1) return;
  for (const source of given) {
    if (source !== expected)
      errors.forbidden(`${at}.${source}`, "must populate the given metric source only");
  }
}

const SOURCE_RULES: Readonly<
  Record<Source, (metric: MetricSpec, at: string, errors: FieldErrors) => void>
> = {
  object: ({ object }, at, errors) => {
    validateReference(object?.describedObject, `${at}.describedObject`, errors);
    validateIdentifier(object?.metric, at, errors);
    const { value, averageValue } = validateTarget(object?.target, at, errors);
    if (value !== undefined || averageValue !== undefined) return;
    errors.required(`${at}.target.averageValue`, "must set either a target value or averageValue");
  },
  external: ({ external }, at, errors) => {
    validateIdentifier(external?.metric, at, errors);
    const { value, averageValue } = validateTarget(external?.target, at, errors);
    if (value === undefined && averageValue === undefined) {
      const why = "must set either a target value for metric or a per-pod target";
      errors.required(`${at}.target.averageValue`, why);
    }
    if (value === undefined || averageValue === undefined) return;
    const why = "may not set both a target value for metric and a per-pod target";
    errors.forbidden(`${at}.target.value`, why);
  },
  pods: ({ pods }, at, errors) => {
    validateIdentifier(pods?.metric, at, errors);
    const { averageValue } = validateTarget(pods?.target, at, errors);
    if (averageValue !== undefined) return;
    errors.required(`${at}.target.averageValue`, "must specify a positive target averageValue");
  },
  resource: ({ resource }, at, errors) => {
    if (!resource?.name) errors.required(`${at}.name`, "must specify a resource name");
    validateResourceTarget(validateTarget(resource?.target, at, errors), at, errors);
  },
  containerResource: ({ containerResource: resource }, at, errors) => {
    const container = resource?.container ?? "";
    const error = dnsLabelError(container);
    if (!resource?.name) errors.required(`${at}.name`, "must specify a resource name");
    if (container === "") errors.required(`${at}.container`, "must specify a container");
    else if (error !== undefined) errors.invalid(`${at}.container`, container, error);
    validateResourceTarget(validateTarget(resource?.target, at, errors), at, errors);
  },
};

/** Checks a reference to the object of a metric. */
export function validateReference(
  reference: CrossVersionObjectReference | undefined,
  at: string,
  errors: FieldErrors,
): void {
  for (const field of ["kind", "name"] as const) {
    const value = reference?.[field] ?? "";
    if (value === "") errors.required(`${at}.${field}`);
    for (const why of pathSegmentErrors(value)) errors.invalid(`${at}.${field}`, value, why);
  }
  const { apiVersion = "" } = reference ?? {};
  if (apiVersion.split("/").length > 2)
    errors.invalid(`${at}.apiVersion`, apiVersion, `unexpected GroupVersion string: ${apiVersion}`);
}

/**
 * Checks a reference to the scaled object. In the core group, only ReplicationController can be
 * scaled.
 */
export function validateScaleTarget(
  target: CrossVersionObjectReference | undefined,
  at: string,
  errors: FieldErrors,
): void {
  validateReference(target, at, errors);
  const { apiVersion = "", kind } = target ?? {};
  if (!/^[^/]+\//.test(apiVersion) && kind !== "ReplicationController")
    errors.invalid(`${at}.apiVersion`, apiVersion, "apiVersion must specify API group");
}

function validateIdentifier(
  metric: MetricIdentifier | undefined,
  at: string,
  errors: FieldErrors,
): void {
  const name = metric?.name ?? "";
  if (name === "") errors.required(`${at}.metric.name`, "must specify a metric name");
  for (const why of pathSegmentErrors(name)) errors.invalid(`${at}.metric.name`, name, why);
}

const TARGETS = ["Utilization", "Value", "AverageValue"];

/** Checks the target. Returns an empty one if it is missing. */
function validateTarget(
  target: MetricTarget | undefined,
  place: string,
  errors: FieldErrors,
): Partial<MetricTarget> {
  const at = `${place}.target`;
  const { type = "", averageUtilization, ...values }: Partial<MetricTarget> = target ?? {};
  if (type === "") errors.required(`${at}.type`, "must specify a metric target type");
  if (!TARGETS.includes(type))
    errors.invalid(`${at}.type`, type, "must be either Utilization, Value, or AverageValue");
  for (const field of ["value", "averageValue"] as const) {
    const text = values[field];
    if (text !== undefined && (parseQuantity(text) ?? 0n) <= 0n)
      errors.invalid(`${at}.${field}`, text, "must be positive");
  }
  if (averageUtilization !== undefined && averageUtilization < 1)
    errors.invalid(`${at}.averageUtilization`, averageUtilization, "must be greater than 0");
  return target ?? {};
}

/** A resource metric needs either an amount or a percentage of the requests. */
function validateResourceTarget(
  { averageUtilization, averageValue }: Partial<MetricTarget>,
  at: string,
  errors: FieldErrors,
): void {
  if (averageUtilization === undefined && averageValue === undefined) {
    const why = "must set either a target raw value or a target utilization";
    errors.required(`${at}.target.averageUtilization`, why);
  }
  if (averageUtilization === undefined || averageValue === undefined) return;
  const why = "may not set both a target raw value and a target utilization";
  errors.forbidden(`${at}.target.averageValue`, why);
}
