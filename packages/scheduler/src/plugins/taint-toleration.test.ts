import type { Taint, Toleration } from "@sagong/api/gen/core-v1";
import { describe, expect, it } from "vitest";
import { nodeInfoOf, nodeOf, podOf, refusalBy, scorerBy } from "../testing/cluster-objects.ts";
import type { CandidateNode } from "../framework/plugin.ts";
import { taintToleration } from "./taint-toleration.ts";

const nodeWithTaints = (...taints: Taint[]): CandidateNode =>
  nodeInfoOf(nodeOf("a", { spec: { taints } }));
const podWithTolerations = (...tolerations: Toleration[]): ReturnType<typeof podOf> =>
  podOf("p", { spec: { tolerations } });
const GPU = { key: "dedicated", value: "gpu", effect: "NoSchedule" };

describe("TaintToleration", () => {
  it.each<[string, Taint, string | undefined]>([
    ["NoSchedule", GPU, "node(s) had untolerated taint(s)"],
    [
      "NoExecute without a value",
      { key: "node.kubernetes.io/not-ready", effect: "NoExecute" },
      "node(s) had untolerated taint(s)",
    ],
    ["PreferNoSchedule", { ...GPU, effect: "PreferNoSchedule" }, undefined],
  ])("filter() checks a pod against a node with %s", (_, taint, reason) => {
    const expected = reason && { reasons: [reason], resolvable: false };
    expect(refusalBy(taintToleration, podOf("p"), nodeWithTaints(taint))).toEqual(expected);
  });

  it("filter() requires every taint to be tolerated", () => {
    const node = nodeWithTaints(GPU, { key: "x", value: "1", effect: "NoSchedule" });
    const gpu = { key: "dedicated", operator: "Exists" };
    expect(refusalBy(taintToleration, podWithTolerations(gpu), node)).toBeDefined();
    const both = podWithTolerations(gpu, { key: "x", value: "1" });
    expect(refusalBy(taintToleration, both, node)).toBeUndefined();
  });

  it("score() decreases with each untolerated PreferNoSchedule taint", () => {
    const soft = (key: string): Taint => ({ key, effect: "PreferNoSchedule" });
    const nodes = [
      nodeWithTaints(),
      nodeWithTaints(soft("a")),
      nodeWithTaints(soft("a"), soft("b"), soft("c")),
      nodeWithTaints(soft("b"), GPU),
    ];
    const pod = podWithTolerations({ key: "c", operator: "Exists", effect: "PreferNoSchedule" });
    const scorer = scorerBy(taintToleration, pod);
    const raw = nodes.map((node) => scorer?.score(node) ?? -1);
    expect(raw).toEqual([0, 1, 2, 1]);
    expect(scorer?.normalize?.(raw)).toEqual([100, 50, 0, 50]);
  });
});
