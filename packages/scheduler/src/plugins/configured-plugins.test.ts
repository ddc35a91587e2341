import { describe, expect, it } from "vitest";
import type { CandidateNode } from "../framework/plugin.ts";
import {
  clusterOf,
  nodeInfoOf,
  nodeOf,
  podOf,
  refusalBy,
  scoresBy,
} from "../testing/cluster-objects.ts";
import type { ScoringStrategy } from "./allocation-score.ts";
import {
  configuredNodeAffinity,
  configuredResourcesFit,
  configuredTopologySpread,
} from "./configured-plugins.ts";

const GPU = "example.com/gpu";
const ROOM = { cpu: "10", memory: "10Gi", pods: "10", [GPU]: "4" };
const node = (name: string, cpu: string, gpus = "0"): CandidateNode =>
  nodeInfoOf(nodeOf(name, { allocatable: ROOM }), [
    podOf(`on-${name}`, { requests: { cpu, memory: "5Gi", [GPU]: gpus } }),
  ]);

describe("configuredResourcesFit()", () => {
  const told = (strategy: Partial<ScoringStrategy>) =>
    configuredResourcesFit({
      ignoredResources: [],
      ignoredResourceGroups: [],
      strategy: {
        type: "LeastAllocated",
        resources: [{ name: "cpu", weight: 1 }],
        shape: [],
        ...strategy,
      },
    });
  const cpu = podOf("p", { requests: { cpu: "1", memory: "0" } });
  const gpu = podOf("p", { requests: { cpu: "1", [GPU]: "1" } });

  it.each<[string, Partial<ScoringStrategy>, typeof cpu, Readonly<Record<string, number>>]>([
    ["spreads", {}, cpu, { a: 70, b: 30 }],
    ["packs", { type: "MostAllocated" }, cpu, { a: 30, b: 70 }],
    [
      "scores by a configured curve",
      {
        type: "RequestedToCapacityRatio",
        shape: [
          { utilization: 0, score: 0 },
          { utilization: 50, score: 10 },
          { utilization: 100, score: 0 },
        ],
      },
      cpu,
      { a: 60, b: 60 },
    ],
    [
      "packs devices with a weight of three",
      {
        type: "MostAllocated",
        resources: [
          { name: "cpu", weight: 1 },
          { name: GPU, weight: 3 },
        ],
      },
      gpu,
      { a: 63, b: 36 },
    ],
    [
      "ignores devices that the pod does not request",
      { type: "MostAllocated", resources: [{ name: GPU, weight: 3 }] },
      cpu,
      { a: 0, b: 0 },
    ],
  ])("%s", (_, strategy, pod, expected) => {
    // Node a: 2 CPUs and 2 devices are in use. Node b: 6 CPUs and no devices.
    expect(scoresBy(told(strategy), pod, [node("a", "2", "2"), node("b", "6")])).toEqual(expected);
  });

  it("skips extended resources that are configured as ignored", () => {
    const pod = podOf("p", { requests: { cpu: "1", [GPU]: "9", "other.io/a": "1" } });
    const fit = configuredResourcesFit({
      ignoredResources: [GPU],
      ignoredResourceGroups: ["other.io"],
      strategy: undefined,
    });
    expect(refusalBy(fit, pod, node("a", "1"))).toBeUndefined();
    expect(refusalBy(fit, podOf("q", { requests: { cpu: "10" } }), node("a", "1"))).toBeDefined();
  });
});

describe("configuredNodeAffinity()", () => {
  const match = (key: string) => ({ matchExpressions: [{ key, operator: "Exists" }] });
  const nodeWithLabels = (name: string, ...keys: string[]): CandidateNode =>
    nodeInfoOf(nodeOf(name, { labels: Object.fromEntries(keys.map((key) => [key, ""])) }));

  it("enforces the scheduler's added affinity together with the pod's own", () => {
    const required = { nodeSelectorTerms: [match("batch")] };
    const told = configuredNodeAffinity({
      requiredDuringSchedulingIgnoredDuringExecution: required,
    });
    const picky = podOf("p", { spec: { nodeSelector: { ssd: "" } } });
    const reasons = [
      nodeWithLabels("a"),
      nodeWithLabels("b", "batch"),
      nodeWithLabels("c", "batch", "ssd"),
    ].map((one) => refusalBy(told, picky, one)?.reasons[0]);
    expect(reasons).toEqual([
      "node(s) didn't match scheduler-enforced node affinity",
      "node(s) didn't match Pod's node affinity/selector",
      undefined,
    ]);
  });

  it("adds the scheduler's configured preferences to the pod's own", () => {
    const prefer = (weight: number, key: string) => ({
      preferredDuringSchedulingIgnoredDuringExecution: [{ weight, preference: match(key) }],
    });
    const pod = podOf("p", { spec: { affinity: { nodeAffinity: prefer(10, "ssd") } } });
    const nodes = [
      nodeWithLabels("a", "ssd"),
      nodeWithLabels("b", "near"),
      nodeWithLabels("c", "ssd", "near"),
    ];
    expect(scoresBy(configuredNodeAffinity(prefer(30, "near")), pod, nodes)).toEqual({
      a: 25,
      b: 75,
      c: 100,
    });
  });
});

describe("configuredTopologySpread()", () => {
  const rack = (name: string, rack: string, pods = 0): CandidateNode =>
    nodeInfoOf(
      nodeOf(name, { labels: { rack } }),
      Array.from({ length: pods }, (_, i) => podOf(`${name}-${i}`, { labels: { app: "web" } })),
    );

  it("applies the configured default constraints only to pods of a service", () => {
    const told = configuredTopologySpread([
      { topologyKey: "rack", maxSkew: 1, whenUnsatisfiable: "DoNotSchedule" },
    ]);
    const nodes = [rack("a", "1", 2), rack("b", "2")];
    const cluster = clusterOf(nodes);
    cluster.selectors.setService(
      { metadata: { namespace: "default", name: "web" } },
      { app: "web" },
    );
    const fits = (app: string): boolean[] =>
      nodes.map((one) => !refusalBy(told, podOf("p", { labels: { app } }), one, cluster));
    expect(fits("web")).toEqual([false, true]);
    expect(fits("db")).toEqual([true, true]);
  });
});
