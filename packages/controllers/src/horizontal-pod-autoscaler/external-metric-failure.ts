/**
 * Messages for failed custom and external metrics. The words are those of Kubernetes' controller,
 * so that users can search for them. Pure.
 */
import type { MetricSpec } from "@sagong/api/gen/autoscaling-v2";
import type { LabelSelector } from "@sagong/api/gen/meta-v1";
import type { MetricFailure } from "./metric-proposals.ts";

export function externalMetricFailure(
  { type, pods, object, external }: MetricSpec,
  { namespace, failure: why }: { readonly namespace: string; readonly failure: string },
): MetricFailure {
  if (type === "Pods" && pods) {
    return {
      reason: "FailedGetPodsMetric",
      what: "pods metric value",
      failure: `unable to get metric ${pods.metric.name}: ${why}`,
    };
  }
  if (type === "Object" && object) {
    const { kind, name } = object.describedObject;
    // Kubernetes uses the same word order.
    const about = `${kind} on ${namespace} ${name}/${why}`;
    return {
      reason: "FailedGetObjectMetric",
      what: "object metric value",
      failure: `unable to get metric ${object.metric.name}: ${about}`,
    };
  }
  if (type === "External" && external) {
    const { name, selector } = external.metric;
    const which = `${namespace}/${name}/${goSelectorText(selector)}`;
    return {
      reason: "FailedGetExternalMetric",
      what: "external metric value",
      failure: `unable to get external metric ${which}: ${why}`,
    };
  }
  const failure = `unknown metric source type ${JSON.stringify(type)}`;
  return { reason: "InvalidMetricSourceType", what: "metric value", failure };
}

/** Formats a selector as Go prints it. */
function goSelectorText(selector: LabelSelector | undefined): string {
  if (!selector) return "nil";
  const { matchLabels = {}, matchExpressions = [] } = selector;
  const labels = Object.entries(matchLabels)
    .toSorted(([a], [b]) => (a < b ? -1 : 1))
    .map(([key, value]) => `${key}: ${value},`);
  const expressions = matchExpressions.map(({ key, operator, values = [] }) => {
    return `LabelSelectorRequirement{Key:${key},Operator:${operator},Values:[${values.join(" ")}],},`;
  });
  return `&LabelSelector{MatchLabels:map[string]string{${labels.join("")}},MatchExpressions:[]LabelSelectorRequirement{${expressions.join("")}},}`;
}
