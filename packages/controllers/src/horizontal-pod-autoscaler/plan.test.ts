import type { MetricSpec, MetricTarget } from "@sagong/api/gen/autoscaling-v2";
import { describe, expect, it } from "vitest";
import { initialHistory } from "./behavior.ts";
import { proposalOf } from "./metric-proposals.ts";
import type { ExternalReading } from "./external-metrics.ts";
import { planByBounds, planByMetrics } from "./plan.ts";

const NOW = Date.parse("2026-01-01T01:00:00Z");
const scaleTargetRef = { kind: "Deployment", name: "web" };

const cpu = (averageUtilization: number): MetricSpec => ({
  type: "Resource",
  resource: { name: "cpu", target: { type: "Utilization", averageUtilization } },
});
const memory = (averageValue: string): MetricSpec => ({
  type: "ContainerResource",
  containerResource: {
    name: "memory",
    container: "c",
    target: { type: "AverageValue", averageValue },
  },
});
const target = { type: "AverageValue", averageValue: "5" };
const PODS: MetricSpec = { type: "Pods", pods: { metric: { name: "hits" }, target } };

/** Two pods. Each uses 80m of its 100m CPU, and 64Mi of memory. */
function observationWith(
  metrics: readonly MetricSpec[],
  readings: readonly (ExternalReading | undefined)[] = [],
) {
  const names = ["a", "b"];
  const time = new Date(NOW - 900_000).toISOString();
  const requests = { cpu: "100m" };
  return {
    spec: { scaleTargetRef, maxReplicas: 10, metrics },
    namespace: "default",
    replicas: 2,
    pods: names.map((name) => ({
      metadata: { name },
      spec: { containers: [{ name: "c", resources: { requests } }] },
      status: {
        phase: "Running",
        startTime: time,
        conditions: [{ type: "Ready", status: "True", lastTransitionTime: time }],
      },
    })),
    metrics: names.map((name) => ({
      metadata: { name },
      timestamp: new Date(NOW).toISOString(),
      window: "15s",
      containers: [{ name: "c", usage: { cpu: "80m", memory: "65536Ki" } }],
    })),
    readings,
    nowMs: NOW,
  };
}

const plan = (...given: Parameters<typeof observationWith>) =>
  planByMetrics(observationWith(...given), initialHistory(2, NOW));

describe("planByBounds()", () => {
  const at = (replicas: number) =>
    planByBounds(
      { scaleTargetRef, minReplicas: 2, maxReplicas: 5 },
      { replicas, history: initialHistory(replicas, NOW) },
    );

  it("ignores a target that was scaled to zero", () => {
    expect(at(0)).toMatchObject({ replicas: 0, findings: [{ reason: "ScalingDisabled" }] });
  });

  it("scales a target back within its bounds, without reading metrics", () => {
    expect(at(1)).toMatchObject({ replicas: 2 });
    expect(at(9)).toMatchObject({ replicas: 5 });
    expect(at(3)).toBeUndefined();
  });
});

describe("planByMetrics()", () => {
  it("uses the highest proposed replica count, and reports each metric with its target", () => {
    expect(plan([cpu(50), memory("32Mi")])).toMatchObject({
      replicas: 4,
      reason: "cpu resource utilization (percentage of request) above target",
      metrics: [
        { resource: { name: "cpu", current: { averageUtilization: 80, averageValue: "80m" } } },
        { containerResource: { container: "c", current: { averageValue: "67108864" } } },
      ],
    });
    expect(plan([cpu(80), memory("16Mi")])).toMatchObject({
      replicas: 4, // The metrics call for eight.
      reason: "memory container resource above target",
    });
  });

  it("reports the missing custom metrics API for a pod metric", () => {
    const why =
      "unable to fetch metrics from custom metrics API: no custom metrics API (custom.metrics.k8s.io) registered";
    const failure = `unable to get metric hits: ${why}`;
    expect(plan([PODS], [{ failure: why }])).toMatchObject({
      replicas: undefined,
      findings: [
        {
          type: "ScalingActive",
          status: "False",
          reason: "FailedGetPodsMetric",
          message: `the HPA was unable to compute the replica count: ${failure}`,
        },
      ],
      failures: [
        { reason: "FailedGetPodsMetric", message: failure },
        {
          reason: "FailedComputeMetricsReplicas",
          message: `invalid metrics (1 invalid out of 1), first error is: failed to get pods metric value: ${failure}`,
        },
      ],
    });
  });

  it("scales up but not down while one of the metrics fails", () => {
    expect(plan([PODS, cpu(50)])).toMatchObject({ replicas: 4, metrics: [{ type: "" }, {}] });
    expect(plan([PODS, cpu(200)]).replicas).toBeUndefined();
  });

  const object = (target: MetricTarget): MetricSpec => ({
    type: "Object",
    object: { describedObject: { kind: "Service", name: "web" }, metric: { name: "hits" }, target },
  });
  const external = (target: MetricTarget): MetricSpec => ({
    type: "External",
    external: { metric: { name: "queue" }, target },
  });
  const values = (...milli: number[]) => ({
    values: milli.map((one, i) => ({ name: ["a", "b"][i] ?? "", milli: one })),
  });

  it.each([
    [object({ type: "Value", value: "10" }), values(30_000), 6, { value: "30" }],
    [object({ type: "Value", value: "10" }), values(10_500), 2, { value: "10500m" }],
    [object({ type: "AverageValue", averageValue: "5" }), values(12_000), 3, { averageValue: "6" }],
    [
      external({ type: "AverageValue", averageValue: "4" }),
      values(1_000, 3_000),
      1,
      { averageValue: "2" },
    ],
    [external({ type: "Value", value: "2" }), values(1_000, 2_000), 3, { value: "3" }],
    [PODS, values(20_000, 10_000), 6, { averageValue: "15" }],
  ])("scales by the metric %j", (metric, reading, replicas, current) => {
    const found = proposalOf(metric, observationWith([metric], [reading]));
    expect(found).toMatchObject({ replicas });
    expect(JSON.stringify(found)).toContain(JSON.stringify(current));
  });
});
