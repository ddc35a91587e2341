import type { Pod } from "@sagong/api/gen/core-v1";
import type { PodMetrics } from "@sagong/api/kinds";
import { describe, expect, it } from "vitest";
import { replicasByUsage, type UsageInput } from "./replica-calculator.ts";

const NOW = Date.parse("2026-01-01T01:00:00Z");
const before = (seconds: number) => new Date(NOW - seconds * 1_000).toISOString();

interface PodOptions {
  readonly phase?: string;
  readonly ready?: "True" | "False";
  /** Seconds since the pod started. */
  readonly started?: number;
  readonly changed?: number;
  readonly going?: boolean;
  readonly requests?: Record<string, string>;
}

function pod(name: string, shape: PodOptions = {}): Pod {
  const { phase = "Running", ready = "True", started = 900, changed = 890, going } = shape;
  const { requests = { cpu: "100m" } } = shape;
  return {
    metadata: { name, namespace: "default", ...(going ? { deletionTimestamp: before(1) } : {}) },
    spec: { containers: [{ name: "c", resources: { requests } }] },
    status: {
      phase,
      startTime: before(started),
      conditions: [{ type: "Ready", status: ready, lastTransitionTime: before(changed) }],
    },
  };
}

function metrics(used: Record<string, string>): readonly PodMetrics[] {
  return Object.entries(used).map(([name, cpu]) => ({
    metadata: { name, namespace: "default" },
    timestamp: before(5),
    window: "15s",
    containers: [{ name: "c", usage: { cpu, memory: "64Mi" } }],
  }));
}

function calculateReplicas(
  shapes: Record<string, PodOptions>,
  used: Record<string, string>,
  more: Partial<UsageInput> = {},
) {
  const pods = Object.entries(shapes).map(([name, shape]) => pod(name, shape));
  return replicasByUsage({
    pods,
    metrics: metrics(used),
    resource: "cpu",
    target: { utilizationPercent: 50 },
    tolerance: { up: 0.1, down: 0.1 },
    replicas: pods.length,
    nowMs: NOW,
    ...more,
  });
}

const THREE = { a: {}, b: {}, c: {} };

describe("replicasByUsage()", () => {
  it.each([
    ["scales up when usage rises", THREE, { a: "100m", b: "100m", c: "100m" }, 6],
    ["scales down when usage falls", THREE, { a: "10m", b: "10m", c: "10m" }, 1],
    ["tolerates 10 % above the target", THREE, { a: "55m", b: "55m", c: "55m" }, 3],
    ["tolerates 10 % below the target", THREE, { a: "45m", b: "45m", c: "45m" }, 3],
    ["scales beyond the tolerance of 10 %", THREE, { a: "56m", b: "56m", c: "56m" }, 4],
    ["counts a pod without metrics as idle when scaling up", THREE, { a: "100m", b: "100m" }, 4],
    ["counts a pod without metrics as busy when scaling down", THREE, { a: "10m", b: "10m" }, 3],
    ["does not reverse direction because of a pod without metrics", THREE, { a: "65m" }, 3],
    [
      "counts a pending pod as idle when scaling up",
      { a: {}, b: { phase: "Pending" } },
      { a: "200m" },
      4,
    ],
    [
      "ignores a pending pod when scaling down",
      { a: {}, b: { phase: "Pending" } },
      { a: "10m" },
      1,
    ],
    ["ignores terminating pods", { a: {}, b: { going: true } }, { a: "100m", b: "900m" }, 2],
    ["ignores failed pods", { a: {}, b: { phase: "Failed" } }, { a: "100m" }, 2],
    [
      "ignores the CPU usage of a starting pod",
      { a: {}, b: { started: 20, changed: 10 } },
      { a: "50m", b: "900m" },
      2,
    ],
    [
      "uses the CPU usage of a new pod that has been ready for one window",
      { a: {}, b: { started: 60, changed: 40 } },
      { a: "100m", b: "100m" },
      4,
    ],
    [
      "ignores the CPU usage of a pod that was never ready",
      { a: {}, b: { ready: "False", started: 900, changed: 899 } },
      { a: "50m", b: "900m" },
      2,
    ],
    [
      "uses the CPU usage of a pod that was ready once",
      { a: {}, b: { ready: "False", started: 900, changed: 30 } },
      { a: "100m", b: "100m" },
      4,
    ],
  ] as const)("%s", (_name, shapes, used, replicas) => {
    expect(calculateReplicas(shapes, used)).toMatchObject({ replicas });
  });

  it("reports usage as a percentage of requests and as an average", () => {
    const found = calculateReplicas(
      { a: {}, b: { requests: { cpu: "300m" } } },
      { a: "50m", b: "51m" },
    );
    expect(found).toMatchObject({ utilizationPercent: 25, averageMilli: 50 });
  });

  it("ignores resource requests if the target is an average value", () => {
    const target = { averageMilli: 25 };
    const found = calculateReplicas({ a: { requests: {} } }, { a: "100m" }, { target });
    expect(found).toEqual({ replicas: 4, averageMilli: 100, utilizationPercent: undefined });
  });

  it("uses the memory metric of a starting pod", () => {
    const shapes = { a: { ready: "False", started: 5, requests: { memory: "32Mi" } } } as const;
    const found = calculateReplicas(shapes, { a: "1m" }, { resource: "memory" });
    expect(found).toMatchObject({ replicas: 4, utilizationPercent: 200 });
  });

  it.each([
    [{}, {}, {}, "no pods returned by selector while calculating replica count"],
    [{ a: {} }, {}, {}, "did not receive metrics for any ready pods"],
    [{ a: { requests: {} } }, { a: "1m" }, {}, "missing request for cpu in container c of Pod a"],
    [
      { a: {} },
      { a: "1m" },
      { container: "d" },
      "container d not present in metrics for pod default/a",
    ],
  ])("fails for %j with metrics %j", (shapes, used, more, failure) => {
    expect(calculateReplicas(shapes, used, more)).toEqual({ failure });
  });
});
