/** The targets of an autoscaler in `kubectl get hpa`: current and target values. */
import type {
  HorizontalPodAutoscaler,
  MetricSpec,
  MetricStatus,
  MetricTarget,
  MetricValueStatus,
} from "../../gen/autoscaling-v2.ts";

const MAX_SHOWN = 2;
const UNKNOWN = "<unknown>";

export function targetsText({ spec, status }: HorizontalPodAutoscaler): string {
  const metrics = spec?.metrics ?? [];
  if (metrics.length === 0) return "<none>";
  const texts = metrics.map((metric, i) => targetText(metric, status?.currentMetrics?.[i]));
  const shown = texts.slice(0, MAX_SHOWN).join(", ");
  return texts.length > MAX_SHOWN ? `${shown} + ${texts.length - MAX_SHOWN} more...` : shown;
}

function targetText(metric: MetricSpec, current: MetricStatus | undefined): string {
  const { type, external, object, pods, resource, containerResource } = metric;
  if (type === "External" && external)
    return valueText(external.target, current?.external?.current);
  if (type === "Object" && object) return valueText(object.target, current?.object?.current);
  if (type === "Pods" && pods) {
    const now = current?.pods?.current.averageValue ?? UNKNOWN;
    return `${now}/${pods.target.averageValue}`;
  }
  if (type === "Resource" && resource)
    return `${resource.name}: ${utilizationText(resource.target, current?.resource?.current)}`;
  if (type !== "ContainerResource" || !containerResource) return "<unknown type>";
  const { name, target } = containerResource;
  return `${name}: ${utilizationText(target, current?.containerResource?.current)}`;
}

function valueText(
  { averageValue, value }: MetricTarget,
  current: MetricValueStatus | undefined,
): string {
  return averageValue === undefined
    ? `${current?.value ?? UNKNOWN}/${value}`
    : `${current?.averageValue ?? UNKNOWN}/${averageValue} (avg)`;
}

function utilizationText(
  { averageValue, averageUtilization }: MetricTarget,
  current: MetricValueStatus | undefined,
): string {
  if (averageValue !== undefined) return `${current?.averageValue ?? UNKNOWN}/${averageValue}`;
  const now = current?.averageUtilization;
  const wanted = averageUtilization === undefined ? "<auto>" : `${averageUtilization}%`;
  return `${now === undefined ? UNKNOWN : `${now}%`}/${wanted}`;
}
