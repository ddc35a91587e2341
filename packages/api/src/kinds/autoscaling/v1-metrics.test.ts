import { expect, it } from "vitest";
import type { MetricSpec, MetricStatus } from "../../gen/autoscaling-v2.ts";
import { toV2MetricSpec, toV1Metric, toV2MetricStatus } from "./v1-metrics.ts";

const METRIC = { name: "queue", selector: { matchLabels: { of: "web" } } };
const OBJECT = { apiVersion: "v1", kind: "Service", name: "web" };

const SPECS: readonly MetricSpec[] = [
  {
    type: "Resource",
    resource: { name: "cpu", target: { type: "Utilization", averageUtilization: 5 } },
  },
  {
    type: "Resource",
    resource: { name: "cpu", target: { type: "AverageValue", averageValue: "1" } },
  },
  {
    type: "ContainerResource",
    containerResource: {
      name: "cpu",
      container: "main",
      target: { type: "Utilization", averageUtilization: 5 },
    },
  },
  { type: "Pods", pods: { metric: METRIC, target: { type: "AverageValue", averageValue: "3" } } },
  { type: "External", external: { metric: METRIC, target: { type: "Value", value: "3" } } },
  {
    type: "External",
    external: { metric: METRIC, target: { type: "AverageValue", averageValue: "3" } },
  },
  {
    type: "Object",
    object: { metric: METRIC, describedObject: OBJECT, target: { type: "Value", value: "3" } },
  },
  {
    type: "Object",
    object: {
      metric: METRIC,
      describedObject: OBJECT,
      target: { type: "AverageValue", averageValue: "3" },
    },
  },
];

it.each(SPECS)("a metric round-trips through v1: %j", (spec) => {
  expect(toV2MetricSpec(JSON.parse(JSON.stringify(toV1Metric(spec))))).toEqual(spec);
});

it("a metric status round-trips through v1, with v1's required fields added", () => {
  const found: MetricStatus = {
    type: "Resource",
    resource: { name: "cpu", current: { averageUtilization: 7 } },
  };
  const old = toV1Metric(found);
  expect(old.resource).toEqual({
    name: "cpu",
    currentAverageUtilization: 7,
    currentAverageValue: "0",
  });
  expect(toV2MetricStatus(old)).toEqual({
    type: "Resource",
    resource: { name: "cpu", current: { averageUtilization: 7, averageValue: "0" } },
  });
});
