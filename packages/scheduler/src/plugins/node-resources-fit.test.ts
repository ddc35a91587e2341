import { describe, expect, it } from "vitest";
import type { CandidateNode, Refusal } from "../framework/plugin.ts";
import { nodeInfoOf, nodeOf, podOf, refusalBy, scorerBy } from "../testing/cluster-objects.ts";
import { nodeResourcesFit } from "./node-resources-fit.ts";

type Texts = Readonly<Record<string, string>>;

const ROOM = {
  cpu: "10m",
  memory: "20",
  "ephemeral-storage": "30",
  "example.com/a": "5",
  pods: "3",
};
const nodeWithUsage = (requests: Texts): CandidateNode =>
  nodeInfoOf(nodeOf("a", { allocatable: ROOM }), [podOf("q", { requests })]);
const refusal = (resolvable: boolean, ...reasons: string[]): Refusal => ({ reasons, resolvable });

// Based on kube-scheduler's TestEnoughRequests.
describe("NodeResourcesFit", () => {
  it.each<[string, Texts, Texts, Refusal | undefined]>([
    ["that requests nothing from a full node", {}, { cpu: "10m", memory: "20" }, undefined],
    [
      "that requests more cpu and memory than is left",
      { cpu: "1m", memory: "1" },
      { cpu: "10m", memory: "20" },
      refusal(true, "Insufficient cpu", "Insufficient memory"),
    ],
    ["that fits exactly", { cpu: "5m", memory: "1" }, { cpu: "5m", memory: "19" }, undefined],
    [
      "that lacks cpu only",
      { cpu: "2m", memory: "1" },
      { cpu: "9m", memory: "5" },
      refusal(true, "Insufficient cpu"),
    ],
    [
      "that is larger than the node",
      { cpu: "11m", memory: "1" },
      {},
      refusal(false, "Insufficient cpu"),
    ],
    [
      "that asks for too much storage",
      { "ephemeral-storage": "20" },
      { "ephemeral-storage": "20" },
      refusal(true, "Insufficient ephemeral-storage"),
    ],
    [
      "that asks for devices that are free",
      { "example.com/a": "3" },
      { "example.com/a": "2" },
      undefined,
    ],
    [
      "that asks for devices that are taken",
      { "example.com/a": "3" },
      { "example.com/a": "3" },
      refusal(true, "Insufficient example.com/a"),
    ],
    [
      "that requests devices that the node lacks",
      { "example.com/b": "1" },
      {},
      refusal(false, "Insufficient example.com/b"),
    ],
    ["that requests 0 of a resource that the node lacks", { "example.com/b": "0" }, {}, undefined],
  ])("filter() checks a node's resources for a pod %s", (_, requests, taken, expected) => {
    expect(refusalBy(nodeResourcesFit, podOf("p", { requests }), nodeWithUsage(taken))).toEqual(
      expected,
    );
  });

  it("filter() rejects a node that has reached its pod limit", () => {
    const pods = ["x", "y", "z"].map((name) => podOf(name));
    const node = nodeInfoOf(nodeOf("a", { allocatable: ROOM }), pods);
    expect(refusalBy(nodeResourcesFit, podOf("p"), node)).toEqual(refusal(true, "Too many pods"));
    expect(refusalBy(nodeResourcesFit, podOf("p", { requests: { cpu: "11m" } }), node)).toEqual(
      refusal(false, "Too many pods", "Insufficient cpu"),
    );
  });

  it("filter() treats a node without a pod capacity as full", () => {
    const node = nodeInfoOf(nodeOf("a", { allocatable: {} }));
    expect(refusalBy(nodeResourcesFit, podOf("p"), node)?.reasons).toEqual(["Too many pods"]);
  });

  // Based on kube-scheduler's TestLeastAllocatedScoringStrategy.
  it.each<[string, Texts, Texts, Texts, number]>([
    [
      "a pod without requests on an empty node, counted as 100m and 200Mi",
      {},
      { cpu: "1", memory: "1000Mi" },
      {},
      (90 + 80) / 2,
    ],
    [
      "cpu 75 and memory 50 percent left",
      { cpu: "500m", memory: "2500" },
      { cpu: "4", memory: "10000" },
      { cpu: "500m", memory: "2500" },
      (75 + 50) / 2,
    ],
    [
      "one resource full and the other half",
      { cpu: "1", memory: "5000" },
      { cpu: "2", memory: "10000" },
      { cpu: "1", memory: "0" },
      25,
    ],
    ["a node that reports no memory", { cpu: "1", memory: "0" }, { cpu: "4" }, {}, 75],
    ["a node that reports neither cpu nor memory", {}, {}, {}, 0],
  ])("score() rates %s", (_, requests, allocatable, taken, expected) => {
    const others = Object.keys(taken).length > 0 ? [podOf("q", { requests: taken })] : [];
    const node = nodeInfoOf(nodeOf("a", { allocatable }), others);
    const scorer = scorerBy(nodeResourcesFit, podOf("p", { requests }));
    expect(scorer?.score(node)).toBe(Math.floor(expected));
  });
});
