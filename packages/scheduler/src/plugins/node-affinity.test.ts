import type { NodeSelectorTerm, Pod, PodSpec } from "@sagong/api/gen/core-v1";
import { describe, expect, it } from "vitest";
import type { CandidateNode } from "../framework/plugin.ts";
import {
  nodeInfoOf,
  nodeOf,
  podInfo,
  podOf,
  refusalBy,
  scorerBy,
} from "../testing/cluster-objects.ts";
import { nodeAffinity } from "./node-affinity.ts";

type Texts = Readonly<Record<string, string>>;

const node = (name: string, labels?: Texts): CandidateNode =>
  nodeInfoOf(nodeOf(name, labels ? { labels } : {}));
const hasLabel = (key: string, ...values: string[]): NodeSelectorTerm => ({
  matchExpressions: [{ key, operator: "In", values }],
});
const hasName = (...values: string[]): NodeSelectorTerm => ({
  matchFields: [{ key: "metadata.name", operator: "In", values }],
});
const podWithNodeAffinity = (terms: NodeSelectorTerm[], spec: Partial<PodSpec> = {}): Pod => {
  const required = { nodeSelectorTerms: terms };
  const affinity = { requiredDuringSchedulingIgnoredDuringExecution: required };
  return podOf("p", { spec: { ...spec, affinity: { nodeAffinity: affinity } } });
};
const podWithNodeSelector = (nodeSelector: Texts): Pod => podOf("p", { spec: { nodeSelector } });

describe("NodeAffinity", () => {
  it.each<[string, Pod, Texts, boolean]>([
    ["without constraints", podOf("p"), {}, true],
    ["with an empty selector", podWithNodeSelector({}), {}, true],
    ["whose selector matches", podWithNodeSelector({ foo: "bar" }), { foo: "bar", x: "y" }, true],
    [
      "whose selector matches in part",
      podWithNodeSelector({ foo: "bar", x: "y" }),
      { foo: "bar" },
      false,
    ],
    ["whose selector does not match", podWithNodeSelector({ foo: "bar" }), {}, false],
    [
      "with one of two terms met",
      podWithNodeAffinity([hasLabel("a", "1"), hasLabel("b", "1")]),
      { b: "1" },
      true,
    ],
    [
      "with no term met",
      podWithNodeAffinity([hasLabel("a", "1"), hasLabel("b", "1")]),
      { a: "2" },
      false,
    ],
    ["with an empty list of terms", podWithNodeAffinity([]), { a: "1" }, false],
    [
      "with a term met but not its selector",
      podWithNodeAffinity([hasLabel("a", "1")], { nodeSelector: { foo: "bar" } }),
      { a: "1" },
      false,
    ],
    [
      "with both a term and its selector met",
      podWithNodeAffinity([hasLabel("a", "1")], { nodeSelector: { foo: "bar" } }),
      { a: "1", foo: "bar" },
      true,
    ],
  ])("filter() checks a node for a pod %s", (_, pod, labels, fits) => {
    const reasons = ["node(s) didn't match Pod's node affinity/selector"];
    expect(refusalBy(nodeAffinity, pod, node("a", labels))).toEqual(
      fits ? undefined : { reasons, resolvable: false },
    );
  });

  it.each<[string, NodeSelectorTerm[], string[] | undefined]>([
    ["one term that names two nodes", [hasName("a", "b")], ["a", "b"]],
    ["two terms that name one node each", [hasName("a"), hasName("b")], ["a", "b"]],
    [
      "one term without node names and one with them",
      [hasName("a"), hasLabel("x", "y")],
      undefined,
    ],
    [
      "a term with two name requirements",
      [
        {
          matchFields: [
            ...(hasName("a", "b").matchFields ?? []),
            ...(hasName("b", "c").matchFields ?? []),
          ],
        },
      ],
      ["b"],
    ],
    [
      "a term that contradicts itself",
      [{ matchFields: [...(hasName("a").matchFields ?? []), ...(hasName("b").matchFields ?? [])] }],
      [],
    ],
    ["no terms", [], undefined],
  ])("nodeNames() returns the candidate nodes for %s", (_, terms, expected) => {
    const names = nodeAffinity.nodeNames?.(podInfo(podWithNodeAffinity(terms)));
    expect(names && [...names]).toEqual(expected);
  });

  it("score() sums and normalizes the weights of matching preferences", () => {
    const preferred = [
      { weight: 10, preference: hasLabel("zone", "x") },
      { weight: 5, preference: hasLabel("disk", "ssd") },
      { weight: 50, preference: {} },
    ];
    const affinity = { preferredDuringSchedulingIgnoredDuringExecution: preferred };
    const pod = podOf("p", { spec: { affinity: { nodeAffinity: affinity } } });
    const scorer = scorerBy(nodeAffinity, pod);
    const nodes = [node("a"), node("b", { zone: "x" }), node("c", { zone: "x", disk: "ssd" })];
    const raw = nodes.map((one) => scorer?.score(one) ?? -1);
    expect(raw).toEqual([0, 10, 15]);
    expect(scorer?.normalize?.(raw)).toEqual([0, 66, 100]);
  });

  it("score() is skipped for a pod without preferences", () => {
    expect(scorerBy(nodeAffinity, podOf("p"))).toBeUndefined();
  });
});
