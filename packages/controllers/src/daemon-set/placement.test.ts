import type { DaemonSet } from "@sagong/api/gen/apps-v1";
import type { Node, PodSpec, Taint } from "@sagong/api/gen/core-v1";
import { describe, expect, it } from "vitest";
import { daemonTemplate, pinToNode, placementOf } from "./placement.ts";
import { nodeNameOf } from "./placement.ts";

const CONTAINERS = [{ name: "c" }];

function daemonSet(spec: Partial<PodSpec> = {}): DaemonSet {
  return {
    metadata: { name: "d", annotations: { "deprecated.daemonset.template.generation": "3" } },
    spec: {
      selector: { matchLabels: { app: "d" } },
      template: { metadata: { labels: { app: "d" } }, spec: { containers: CONTAINERS, ...spec } },
    },
  };
}

const node = (taints: readonly Taint[] = [], labels: Record<string, string> = {}): Node => ({
  metadata: { name: "n", labels },
  spec: { taints },
});

const RUNS = { shouldRun: true, mayStay: true };
const STAYS = { shouldRun: false, mayStay: true };
const GOES = { shouldRun: false, mayStay: false };

describe("placementOf()", () => {
  it.each([
    ["a plain node", {}, node(), RUNS],
    ["a NoSchedule taint", {}, node([{ key: "a", effect: "NoSchedule" }]), STAYS],
    ["a NoExecute taint", {}, node([{ key: "a", effect: "NoExecute" }]), GOES],
    [
      "a taint that the template tolerates",
      { tolerations: [{ key: "a", operator: "Exists" }] },
      node([{ key: "a", effect: "NoExecute" }]),
      RUNS,
    ],
    [
      "a cordoned node",
      {},
      node([{ key: "node.kubernetes.io/unschedulable", effect: "NoSchedule" }]),
      RUNS,
    ],
    [
      "an unreachable node",
      {},
      node([{ key: "node.kubernetes.io/unreachable", effect: "NoExecute" }]),
      RUNS,
    ],
    [
      "a node without network",
      {},
      node([{ key: "node.kubernetes.io/network-unavailable", effect: "NoSchedule" }]),
      STAYS,
    ],
    [
      "a node without network, with hostNetwork",
      { hostNetwork: true },
      node([{ key: "node.kubernetes.io/network-unavailable", effect: "NoSchedule" }]),
      RUNS,
    ],
    ["the selected node", { nodeSelector: { disk: "ssd" } }, node([], { disk: "ssd" }), RUNS],
    ["a node that is not selected", { nodeSelector: { disk: "ssd" } }, node(), GOES],
    ["a node other than the named one", { nodeName: "other" }, node(), GOES],
  ])("decides the placement for %s", (_what, spec, present, expected) => {
    expect(placementOf(daemonSet(spec))(present)).toEqual(expected);
  });
});

describe("daemonTemplate()", () => {
  it("adds the revision label, and tolerates unhealthy nodes indefinitely", () => {
    const own = { key: "node.kubernetes.io/not-ready", operator: "Exists", effect: "NoExecute" };
    const tolerations = [{ ...own, tolerationSeconds: 10 }];
    const template = daemonTemplate(daemonSet({ tolerations }), "abc");
    expect(template.metadata?.labels).toEqual({
      app: "d",
      "controller-revision-hash": "abc",
      "pod-template-generation": "3",
    });
    expect(template.spec?.tolerations?.filter(({ key }) => key === own.key)).toEqual([own]);
    expect(template.spec?.tolerations).toHaveLength(6);
  });
});

describe("pinToNode()", () => {
  it("pins the pod to one node, and keeps the template's other affinities", () => {
    const preferredDuringSchedulingIgnoredDuringExecution = [
      { weight: 1, preference: { matchExpressions: [{ key: "a", operator: "Exists" }] } },
    ];
    const affinity = {
      podAntiAffinity: {},
      nodeAffinity: {
        preferredDuringSchedulingIgnoredDuringExecution,
        requiredDuringSchedulingIgnoredDuringExecution: { nodeSelectorTerms: [{}] },
      },
    };
    const { spec } = pinToNode({ spec: { containers: CONTAINERS, affinity } }, "n");
    expect(spec?.affinity).toEqual({
      podAntiAffinity: {},
      nodeAffinity: {
        preferredDuringSchedulingIgnoredDuringExecution,
        requiredDuringSchedulingIgnoredDuringExecution: {
          nodeSelectorTerms: [
            { matchFields: [{ key: "metadata.name", operator: "In", values: ["n"] }] },
          ],
        },
      },
    });
    expect(nodeNameOf({ metadata: {}, ...(spec ? { spec } : {}) })).toBe("n");
  });
});
