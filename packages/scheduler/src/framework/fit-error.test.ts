import { describe, expect, it } from "vitest";
import { fitErrorText } from "./fit-error.ts";
import { ReasonCounts } from "./refusals.ts";

/** Each argument contains the reasons of one node. */
const countReasons = (...nodes: readonly string[][]): ReasonCounts => {
  const counts = new ReasonCounts();
  for (const reasons of nodes) counts.add({ reasons, resolvable: false });
  return counts;
};
const plain = { excludedBy: [] };

describe("fitErrorText()", () => {
  it('counts the nodes per reason, and sorts the resulting "count reason" strings as text', () => {
    const nodes = countReasons(
      ...Array.from({ length: 10 }, () => ["node(s) were unschedulable"]),
      ["Insufficient cpu", "Insufficient memory"],
      ["Insufficient cpu"],
    );
    expect(fitErrorText({ ...plain, nodeCount: 12, refused: nodes, preemption: "no." })).toBe(
      "0/12 nodes are available: 1 Insufficient memory, 10 node(s) were unschedulable, " +
        "2 Insufficient cpu. no new claims to deallocate, preemption: no.",
    );
  });

  it("reports an empty cluster", () => {
    expect(
      fitErrorText({ ...plain, nodeCount: 0, refused: countReasons(), preemption: "no." }),
    ).toBe("no nodes available to schedule pods");
  });

  it("counts nodes that the pod's own node selection excludes", () => {
    const text = fitErrorText({
      nodeCount: 46,
      refused: countReasons(["Too many pods"]),
      excludedBy: ["NodeAffinity"],
      preemption: "no.",
    });
    expect(text).toBe(
      "0/46 nodes are available: 1 Too many pods, " +
        "45 node(s) didn't satisfy plugin(s) [NodeAffinity]. no new claims to deallocate, preemption: no.",
    );
  });

  it("reports a pod whose node selection contradicts itself", () => {
    const text = fitErrorText({
      nodeCount: 2,
      refused: countReasons(),
      excludedBy: ["NodeAffinity"],
      rejection: "pod affinity terms conflict",
      preemption: "no.",
    });
    expect(text).toBe(
      "0/2 nodes are available: pod affinity terms conflict. no new claims to deallocate, preemption: no.",
    );
  });
});
