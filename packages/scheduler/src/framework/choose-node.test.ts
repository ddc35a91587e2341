import type { Pod } from "@sagong/api/gen/core-v1";
import { seededRandom } from "@sagong/base";
import * as fc from "fast-check";
import { describe, expect, it, vi } from "vitest";
import { DEFAULT_PLUGINS } from "../plugins/default-plugins.ts";
import { clusterOf, nodeInfoOf, nodeOf, podInfo, podOf } from "../testing/cluster-objects.ts";
import { type Choice, chooseNode, numFeasibleNodesToFind, totalScores } from "./choose-node.ts";
import type { CandidateNode } from "./plugin.ts";

const MASTER = { key: "node-role.kubernetes.io/control-plane", effect: "NoSchedule" };
const NOT_HELPFUL = "Preemption is not helpful for scheduling";

function choose(pod: Pod, nodes: readonly CandidateNode[], seed = 1, start = 0): Choice {
  const random = seededRandom(seed);
  return chooseNode(podInfo(pod), clusterOf(nodes), { plugins: DEFAULT_PLUGINS, random, start });
}

const node = (name: string, parts?: Parameters<typeof nodeOf>[1], pods?: Pod[]): CandidateNode =>
  nodeInfoOf(nodeOf(name, parts), pods);

describe("chooseNode()", () => {
  it("reports why each node is rejected", () => {
    const nodes = [
      node("a", { spec: { taints: [MASTER] } }),
      node("b", { allocatable: { cpu: "1", memory: "8Gi", pods: "10" } }),
      node("c", { allocatable: { cpu: "1", memory: "8Gi", pods: "10" } }),
    ];
    const choice = choose(podOf("p", { requests: { cpu: "2" } }), nodes);
    expect(choice).toMatchObject({
      kind: "none",
      message:
        "0/3 nodes are available: " +
        "1 node(s) had untolerated taint(s), " +
        `2 Insufficient cpu. no new claims to deallocate, preemption: 0/3 nodes are available: 3 ${NOT_HELPFUL}.`,
      refusedBy: [{ name: "TaintToleration" }, { name: "NodeResourcesFit" }],
    });
  });

  it("reads only the node that a daemon set's pod names", () => {
    const nodes = Array.from({ length: 20 }, (_, i) => node(`n${i}`));
    const cluster = clusterOf(nodes);
    const reads = cluster.nodes().map((one) => vi.spyOn(one, "node", "get"));
    const matchFields = [{ key: "metadata.name", operator: "In", values: ["n7"] }];
    const required = { nodeSelectorTerms: [{ matchFields }] };
    const nodeAffinity = { requiredDuringSchedulingIgnoredDuringExecution: required };
    const pod = podInfo(podOf("p", { spec: { affinity: { nodeAffinity } } }));
    const options = { plugins: DEFAULT_PLUGINS, random: seededRandom(1), start: 0 };
    expect(chooseNode(pod, cluster, options)).toMatchObject({ nodeName: "n7" });
    expect(reads.filter(({ mock }) => mock.calls.length > 0)).toHaveLength(1);
  });

  it("reports only the first rejection of each node", () => {
    const spec = { unschedulable: true, taints: [MASTER] };
    const choice = choose(podOf("p", { requests: { cpu: "100" } }), [node("a", { spec })]);
    expect(choice).toMatchObject({
      message:
        "0/1 nodes are available: 1 node(s) were unschedulable. " +
        `no new claims to deallocate, preemption: 0/1 nodes are available: 1 ${NOT_HELPFUL}.`,
    });
  });

  it("reports that no nodes are available in an empty cluster", () => {
    expect(choose(podOf("p"), [])).toMatchObject({
      message: "no nodes available to schedule pods",
      refusedBy: [],
    });
  });

  it("checks only the nodes that the pod names", () => {
    const expression = { key: "metadata.name", operator: "In", values: ["b", "elsewhere"] };
    const required = { nodeSelectorTerms: [{ matchFields: [expression] }] };
    const nodeAffinity = { requiredDuringSchedulingIgnoredDuringExecution: required };
    const pinned = podOf("p", { requests: { cpu: "1" }, spec: { affinity: { nodeAffinity } } });
    expect(choose(pinned, [node("a"), node("b"), node("c")])).toMatchObject({ nodeName: "b" });
    const full = node("b", {}, [podOf("q", { requests: { cpu: "4" } })]);
    expect(choose(pinned, [node("a"), full, node("c")])).toMatchObject({
      message:
        "0/3 nodes are available: 1 Insufficient cpu, " +
        "2 node(s) didn't satisfy plugin(s) [NodeAffinity]. no new claims to deallocate, preemption: 0/3 nodes are available: " +
        `1 No preemption victims found for incoming pod, 2 ${NOT_HELPFUL}.`,
    });
  });

  it("prefers the emptier node", () => {
    const busy = node("a", {}, [podOf("q", { requests: { cpu: "2", memory: "4Gi" } })]);
    for (let seed = 0; seed < 20; seed++) {
      const choice = choose(
        podOf("p", { requests: { cpu: "1", memory: "2Gi" } }),
        [busy, node("b")],
        seed,
      );
      expect(choice).toMatchObject({ nodeName: "b" });
    }
  });

  it("breaks ties randomly, and the same way for the same seed", () => {
    const nodes = ["a", "b", "c"].map((name) => node(name));
    const chosen = Array.from({ length: 60 }, (_, seed) => choose(podOf("p"), nodes, seed));
    const names = chosen.map((choice) => (choice.kind === "node" ? choice.nodeName : ""));
    for (const name of ["a", "b", "c"]) {
      expect(names.filter((one) => one === name).length).toBeGreaterThan(8);
    }
    expect(choose(podOf("p"), nodes, 7)).toEqual(chosen[7]);
  });

  it("stops after finding enough nodes, and starts the next search at the following node", () => {
    const nodes = Array.from({ length: 300 }, (_, i) => node(`n${i}`));
    const choice = choose(podOf("p"), nodes, 1, 250);
    expect(choice).toMatchObject({ kind: "node", examined: 144 });
    const { nodeName } = choice.kind === "node" ? choice : { nodeName: "" };
    const index = Number(nodeName.slice(1));
    expect((index - 250 + 300) % 300).toBeLessThan(144);
  });

  it("never places a pod where it does not fit, and finds a node if one fits", async () => {
    const load = fc.array(fc.integer({ min: 0, max: 4000 }), { minLength: 1, maxLength: 8 });
    await fc.assert(
      fc.property(load, fc.integer({ min: 1, max: 4000 }), fc.nat(), (loads, cpu, seed) => {
        const nodes = loads.map((used, i) =>
          node(`n${i}`, {}, [podOf(`q${i}`, { requests: { cpu: `${used}m` } })]),
        );
        const choice = choose(podOf("p", { requests: { cpu: `${cpu}m` } }), nodes, seed);
        const room = loads.map((used) => 4000 - used >= cpu);
        const fits = choice.kind === "node" ? room[Number(choice.nodeName.slice(1))] : false;
        expect(fits).toBe(room.includes(true));
      }),
    );
  });
});

describe("numFeasibleNodesToFind()", () => {
  // Cases of kube-scheduler's TestNumFeasibleNodesToFind with the default percentage.
  it.each([
    [10, 10],
    [99, 99],
    [100, 100],
    [1_000, 420],
    [6_000, 300],
    [10_000, 500],
  ])("numFeasibleNodesToFind() for %d nodes returns %d", (count, expected) => {
    expect(numFeasibleNodesToFind(count)).toBe(expected);
  });

  it("uses the given percentage, but checks at least 100 nodes", () => {
    expect([50, 200, 1_000].map((count) => numFeasibleNodesToFind(count, 30))).toEqual([
      50, 100, 300,
    ]);
  });
});

describe("totalScores()", () => {
  it("sums the plugins' scores by weight", () => {
    const soft = { key: "k", effect: "PreferNoSchedule" };
    const nodes = [node("a", { spec: { taints: [soft] } }), node("b")];
    // Taint scores are 0 and 100, with weight 3. The other scores are equal on both empty nodes: 97
    // for CPU and 97 for memory. The pod has no requests to balance.
    expect(
      totalScores(DEFAULT_PLUGINS.scores, podInfo(podOf("p")), {
        cluster: clusterOf(nodes),
        nodes,
      }),
    ).toEqual([97, 397]);
  });
});
