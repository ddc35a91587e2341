import type { Node, Pod } from "@sagong/api/gen/core-v1";
import { describe, expect, it } from "vitest";
import { nodeOf, podOf } from "../testing/cluster-objects.ts";
import { nodeEvents, assignedPodEvents } from "./cluster-event.ts";

const before = nodeOf("a", { labels: { zone: "x" } });
const ready = { type: "Ready", status: "True" };

describe("nodeEvents()", () => {
  it.each<[string, Node | undefined, Node | undefined, string[]]>([
    ["a new node", before, undefined, ["node-added"]],
    ["a node that is gone", undefined, before, ["node-removed"]],
    [
      "another node of the same name",
      { ...before, metadata: { ...before.metadata, uid: "another" } },
      before,
      ["node-added"],
    ],
    ["a heartbeat", { ...before, status: { ...before.status, conditions: [ready] } }, before, []],
    [
      "more capacity",
      { ...before, status: { allocatable: { cpu: "8" } } },
      before,
      ["node-allocatable"],
    ],
    [
      "a newer agent",
      { ...before, status: { ...before.status, declaredFeatures: ["New"] } },
      before,
      ["node-features"],
    ],
    ["another label", nodeOf("a", { labels: { zone: "y" } }), before, ["node-labels"]],
    [
      "a cordon with its taint",
      {
        ...before,
        spec: { unschedulable: true, taints: [{ key: "k", effect: "NoSchedule" }] },
      },
      before,
      ["node-taints", "node-unschedulable"],
    ],
    [
      "unschedulable: false where it was unset",
      { ...before, spec: { unschedulable: false } },
      before,
      [],
    ],
  ])("nodeEvents() lists the requeue events for %s", (_, now, earlier, expected) => {
    expect(nodeEvents(now, earlier)).toEqual(expected);
  });
});

describe("assignedPodEvents()", () => {
  const placed = podOf("p", { labels: { app: "x" }, spec: { nodeName: "a" } });
  const changed = { ...placed, metadata: { ...placed.metadata, generation: 2 } };
  it.each<[string, Pod, Pod | undefined, string[]]>([
    ["a pod that was created with a node", placed, undefined, ["pod-added"]],
    ["a pod that got a node", placed, podOf("p"), ["pod-added"]],
    ["a status change", { ...placed, status: { phase: "Running" } }, placed, []],
    ["a label change", podOf("p", { spec: { nodeName: "a" } }), placed, ["pod-labels"]],
    ["a smaller request", changed, placed, ["pod-removed"]],
  ])("assignedPodEvents() lists the requeue events for %s", (_, now, earlier, expected) => {
    expect(assignedPodEvents(now, earlier)).toEqual(expected);
  });
});
