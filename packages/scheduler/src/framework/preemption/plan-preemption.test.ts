import type { Pod, PodSpec } from "@sagong/api/gen/core-v1";
import { seededRandom } from "@sagong/base";
import { describe, expect, it } from "vitest";
import { DEFAULT_PLUGINS } from "../../plugins/default-plugins.ts";
import { clusterOf, nodeInfoOf, nodeOf, podInfo, podOf } from "../../testing/cluster-objects.ts";
import { chooseNode } from "../choose-node.ts";
import type { ClusterCache } from "../cluster-cache.ts";
import type { CandidateNode } from "../plugin.ts";
import { numCandidatesToFind, type PreemptionPlan, preemptionText } from "./plan-preemption.ts";

const ROOM = { cpu: "1", memory: "1Gi", pods: "10" };

const pod = (name: string, cpu: string, spec: Partial<PodSpec> = {}): Pod => {
  const made = podOf(name, { requests: { cpu }, labels: { app: name } });
  return { ...made, spec: { containers: made.spec?.containers ?? [], ...spec } };
};
const node = (name: string, ...pods: Pod[]): CandidateNode =>
  nodeInfoOf(nodeOf(name, { allocatable: ROOM }), pods);

function plan(incoming: Pod, cluster: ClusterCache): PreemptionPlan {
  const options = { plugins: DEFAULT_PLUGINS, random: seededRandom(1), start: 0 };
  const choice = chooseNode(podInfo(incoming), cluster, options);
  if (choice.kind !== "none" || !choice.preemption) throw new Error("it should find no node");
  return choice.preemption;
}
const text = (incoming: Pod, ...nodes: CandidateNode[]): string =>
  preemptionText(plan(incoming, clusterOf(nodes)), nodes.length);
const outcome = (made: PreemptionPlan): unknown =>
  made.kind === "evict"
    ? [made.nodeName, ...made.victims.map((one) => one.pod.metadata.name)]
    : made.kind;

describe("planPreemption()", () => {
  it("reports that preemption does not help if the node is too small for the pod", () => {
    expect(text(pod("p", "2"), node("a"), node("b"))).toBe(
      "0/2 nodes are available: 2 Preemption is not helpful for scheduling.",
    );
  });

  it("finds no victims if all pods have the same priority", () => {
    expect(text(pod("p", "500m"), node("a", pod("q", "1")))).toBe(
      "0/1 nodes are available: 1 No preemption victims found for incoming pod.",
    );
  });

  it("reports what still blocks the pod after removing lower-priority pods", () => {
    const mixed = node("a", pod("lesser", "100m"), pod("equal", "900m", { priority: 5 }));
    expect(text(pod("p", "500m", { priority: 5 }), mixed)).toBe(
      "0/1 nodes are available: 1 Insufficient cpu.",
    );
  });

  it("does not preempt for a pod whose preemption policy is Never", () => {
    const never = pod("p", "500m", { priority: 5, preemptionPolicy: "Never" });
    expect(text(never, node("a", pod("lesser", "1")))).toBe(
      "not eligible due to preemptionPolicy=Never.",
    );
  });

  it("evicts as few pods as possible, lowest priority first", () => {
    const full = node(
      "a",
      pod("high", "250m", { priority: 4 }),
      pod("low", "250m", { priority: 1 }),
      pod("middle", "250m", { priority: 2 }),
      pod("tiny", "50m", { priority: 0 }),
      pod("other", "200m", { priority: 9 }),
    );
    const incoming = pod("p", "300m", { priority: 5 });
    expect(outcome(plan(incoming, clusterOf([full])))).toEqual(["a", "low", "tiny"]);
  });

  it("evicts no more pods while earlier victims are still terminating", () => {
    const [a, b] = [node("a", pod("first", "1")), node("b", pod("second", "1"))];
    const cluster = clusterOf([a, b]);
    const incoming = podInfo(pod("p", "1", { priority: 5 }));
    const victims = new Set(["uid-of-first"]);
    cluster.nominations.set({ pod: incoming, nodeName: "a", victims });
    const made = plan(incoming.pod, cluster);
    expect(preemptionText(made, 2)).toBe(
      "not eligible due to a terminating pod on the nominated node.",
    );
    cluster.removePod("uid-of-first");
    cluster.setPod(pod("greater", "1", { priority: 9 }), "a");
    expect(outcome(plan(incoming.pod, cluster))).toEqual(["b", "second"]);
  });

  it("discards cached victims when the node, its pods or a budget changes", () => {
    const small = pod("small", "400m");
    const cluster = clusterOf([node("a", small, pod("large", "600m"))]);
    const evicted = (): unknown => {
      const options = { plugins: DEFAULT_PLUGINS, random: seededRandom(1), start: 0 };
      const incoming = podInfo(pod("p", "300m", { priority: 5 }));
      const choice = chooseNode(incoming, cluster, { ...options, memory: cluster.memory });
      return choice.kind === "none" && choice.preemption && outcome(choice.preemption);
    };
    const older = { ...pod("large", "600m"), status: { startTime: "2026-01-01T00:00:00Z" } };
    cluster.setPod(older, "a");
    expect([evicted(), evicted()]).toEqual([
      ["a", "small"],
      ["a", "small"],
    ]);
    const selector = { matchLabels: { app: "small" } };
    cluster.budgets.set({ metadata: { name: "b", namespace: "default" }, spec: { selector } });
    expect(evicted()).toEqual(["a", "large"]);
    cluster.removePod("uid-of-large");
    cluster.setPod(pod("other", "600m"), "a");
    expect(evicted()).toEqual(["a", "other"]);
  });

  it("recognizes a scheduler's earlier victims after a restart", () => {
    const going = pod("going", "1");
    const cluster = clusterOf([node("a"), node("b", pod("second", "1"))]);
    const condition = { type: "DisruptionTarget", status: "True", reason: "PreemptionByScheduler" };
    const metadata = { ...going.metadata, deletionTimestamp: "2026-01-01T00:00:00Z" };
    cluster.setPod({ ...going, metadata, status: { conditions: [condition] } }, "a");
    const incoming = podInfo(pod("p", "1", { priority: 5 }));
    cluster.nominations.set({ pod: incoming, nodeName: "a", victims: new Set() });
    expect(outcome(plan(incoming.pod, cluster))).toBe("not-eligible");
  });

  it("respects the node nomination of a pod with equal priority, but not with lower priority", () => {
    const cluster = clusterOf([node("a", pod("q", "400m")), node("b", pod("r", "1"))]);
    const equal = podInfo(pod("equal", "600m", { priority: 5 }));
    cluster.nominations.set({ pod: equal, nodeName: "a", victims: new Set() });
    const options = { plugins: DEFAULT_PLUGINS, random: seededRandom(1), start: 0 };
    const choose = (priority: number, cpu = "600m"): unknown =>
      chooseNode(podInfo(pod("p", cpu, { priority })), cluster, options);
    expect(choose(6)).toMatchObject({ kind: "node", nodeName: "a" });
    expect(choose(5)).toMatchObject({ preemption: { kind: "evict", nodeName: "b" } });
    expect(chooseNode(equal, cluster, options)).toMatchObject({ kind: "node", nodeName: "a" });
  });

  it("evicts a pod that conflicts by anti-affinity", () => {
    const labelSelector = { matchLabels: { app: "loud" } };
    const term = { labelSelector, topologyKey: "kubernetes.io/hostname" };
    const required = { requiredDuringSchedulingIgnoredDuringExecution: [term] };
    const spec = { priority: 5, affinity: { podAntiAffinity: required } };
    const labels = { "kubernetes.io/hostname": "a" };
    const pods = [pod("loud", "100m"), pod("quiet", "100m")];
    const a = nodeInfoOf(nodeOf("a", { labels }), pods);
    expect(outcome(plan(pod("p", "100m", spec), clusterOf([a])))).toEqual(["a", "loud"]);
  });
});

describe("numCandidatesToFind()", () => {
  it.each([
    [5, 5],
    [100, 100],
    [900, 100],
    [5_000, 500],
  ])("returns the number of candidates to find: %d nodes need %d", (count, expected) => {
    const limits = { minCandidateNodesPercentage: 10, minCandidateNodesAbsolute: 100 };
    expect(numCandidatesToFind(count, limits)).toBe(expected);
  });
});
