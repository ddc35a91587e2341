import { describe, expect, it } from "vitest";
import { nodeInfoOf, nodeOf, podOf, scorerBy } from "../testing/cluster-objects.ts";
import { nodeResourcesBalanced } from "./node-resources-balanced.ts";

type Texts = Readonly<Record<string, string>>;

// Based on kube-scheduler's TestNodeResourcesBalancedAllocation.
describe("NodeResourcesBalancedAllocation", () => {
  it.each<[string, Texts, Texts, Texts, number]>([
    [
      "equal shares of cpu and memory",
      { cpu: "1", memory: "2500" },
      { cpu: "4", memory: "10000" },
      {},
      100,
    ],
    [
      "75 percent of cpu and 50 of memory",
      { cpu: "3", memory: "5000" },
      { cpu: "4", memory: "10000" },
      {},
      87,
    ],
    [
      "60 percent of cpu and 25 of memory, including existing pods",
      { cpu: "3", memory: "0" },
      { cpu: "10", memory: "20000" },
      { cpu: "3", memory: "5000" },
      82,
    ],
    [
      "a request above capacity, which counts as full",
      { cpu: "8", memory: "5" },
      { cpu: "4", memory: "10" },
      {},
      75,
    ],
    ["a node with one resource", { cpu: "3" }, { cpu: "4" }, {}, 100],
  ])("score() rates %s", (_, requests, allocatable, taken, expected) => {
    const node = nodeInfoOf(nodeOf("a", { allocatable }), [podOf("q", { requests: taken })]);
    const scorer = scorerBy(nodeResourcesBalanced, podOf("p", { requests }));
    expect(scorer?.score(node)).toBe(expected);
  });

  it("score() is skipped for a pod that requests neither cpu nor memory", () => {
    expect(scorerBy(nodeResourcesBalanced, podOf("p"))).toBeUndefined();
    const gpu = podOf("p", { requests: { "example.com/gpu": "1" } });
    expect(scorerBy(nodeResourcesBalanced, gpu)).toBeUndefined();
  });
});
