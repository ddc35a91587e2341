import type { Node, Pod, Taint, Toleration } from "@sagong/api/gen/core-v1";
import { describe, expect, it } from "vitest";
import { evictionMs, planNode } from "./plan.ts";

const NOW = Date.parse("2026-01-01T01:00:00Z");
const BEFORE = "2026-01-01T00:00:00Z";
const UNREACHABLE = "node.kubernetes.io/unreachable";
const NOT_READY = "node.kubernetes.io/not-ready";

interface NodeOptions {
  readonly ready?: string;
  readonly taints?: readonly Taint[];
  readonly unschedulable?: boolean;
  readonly memoryPressure?: boolean;
}

function node({
  ready,
  taints = [],
  unschedulable = false,
  memoryPressure = false,
}: NodeOptions): Node {
  const times = { lastHeartbeatTime: BEFORE, lastTransitionTime: BEFORE };
  return {
    metadata: { name: "n", creationTimestamp: BEFORE },
    spec: { taints: [...taints], unschedulable },
    status: {
      conditions: [
        ...(ready === undefined ? [] : [{ type: "Ready", status: ready, ...times }]),
        ...(memoryPressure ? [{ type: "MemoryPressure", status: "True", ...times }] : []),
      ],
    },
  };
}

const plan = (of: Node, silentMs = 0, mayEvict = true) =>
  planNode({ node: of, silentMs, nowMs: NOW, graceMs: 50_000, mayEvict });
const textsOf = (taints: readonly Taint[] | undefined): string[] | undefined =>
  taints?.map(({ key, effect }) => `${key}:${effect}`);

describe("planNode()", () => {
  it("does not change a healthy node", () => {
    expect(plan(node({ ready: "True" }), 50_000)).toEqual({
      conditions: undefined,
      taints: undefined,
      isSilent: false,
    });
  });

  it("marks a node Unknown when it sends no heartbeat within the grace period", () => {
    const { conditions, taints, isSilent } = plan(
      node({ ready: "True", memoryPressure: true }),
      50_001,
    );
    expect(isSilent).toBe(true);
    for (const condition of conditions ?? []) {
      expect(condition).toMatchObject({
        status: "Unknown",
        reason: "NodeStatusUnknown",
        message: "Kubelet stopped posting node status.",
        lastHeartbeatTime: BEFORE,
        lastTransitionTime: "2026-01-01T01:00:00Z",
      });
    }
    expect(conditions?.map(({ type }) => type)).toEqual(["Ready", "MemoryPressure"]);
    expect(textsOf(taints)).toEqual([`${UNREACHABLE}:NoSchedule`, `${UNREACHABLE}:NoExecute`]);
    expect(taints?.[1]?.timeAdded).toBe("2026-01-01T01:00:00Z");
  });

  it("waits one minute for a node that has never reported its status", () => {
    expect(plan(node({}), 60_000)).toMatchObject({ conditions: undefined, taints: undefined });
    expect(plan(node({}), 60_001).conditions).toMatchObject([
      { type: "Ready", status: "Unknown", reason: "NodeStatusNeverUpdated" },
    ]);
  });

  it("adds taints for the node's conditions, and keeps other taints", () => {
    const foreign: Taint = { key: "dedicated", value: "x", effect: "NoSchedule" };
    const sick = node({
      ready: "False",
      memoryPressure: true,
      unschedulable: true,
      taints: [foreign],
    });
    expect(textsOf(plan(sick).taints)).toEqual([
      "dedicated:NoSchedule",
      `${NOT_READY}:NoSchedule`,
      `${NOT_READY}:NoExecute`,
      "node.kubernetes.io/unschedulable:NoSchedule",
      "node.kubernetes.io/memory-pressure:NoSchedule",
    ]);
  });

  it("adds NoSchedule but not NoExecute while the node's eviction is rate-limited", () => {
    const taints: Taint[] = [{ key: UNREACHABLE, effect: "NoExecute", timeAdded: BEFORE }];
    const { taints: after } = plan(node({ ready: "True", taints }), 50_001, false);
    expect(textsOf(after)).toEqual([`${UNREACHABLE}:NoSchedule`]);
  });

  it("removes only its own taints when the node recovers", () => {
    const taints: Taint[] = [
      { key: "dedicated", effect: "NoExecute" },
      { key: UNREACHABLE, effect: "NoSchedule" },
      { key: UNREACHABLE, effect: "NoExecute", timeAdded: BEFORE },
    ];
    expect(textsOf(plan(node({ ready: "True", taints })).taints)).toEqual(["dedicated:NoExecute"]);
  });

  it("keeps the timestamp of an unchanged taint", () => {
    const taints: Taint[] = [{ key: UNREACHABLE, effect: "NoExecute", timeAdded: BEFORE }];
    const { taints: after } = plan(node({ ready: "Unknown", taints }), 100_000);
    expect(after?.find(({ effect }) => effect === "NoExecute")?.timeAdded).toBe(BEFORE);
  });
});

describe("evictionMs()", () => {
  const taint: Taint = { key: UNREACHABLE, effect: "NoExecute", timeAdded: BEFORE };
  const SEEN = 1_000_000;
  const pod = (...tolerations: Toleration[]): Pod => ({
    metadata: { name: "p" },
    spec: { containers: [], tolerations },
  });
  const at = (of: Pod, ...taints: Taint[]): number | undefined =>
    evictionMs(of, taints, () => SEEN);

  it.each<[string, Toleration[], number | undefined]>([
    ["without a toleration", [], SEEN],
    ["that tolerates another taint", [{ key: "x", operator: "Exists" }], SEEN],
    [
      "that tolerates the taint for a while",
      [{ key: UNREACHABLE, operator: "Exists", effect: "NoExecute", tolerationSeconds: 300 }],
      SEEN + 300_000,
    ],
    ["that tolerates the taint forever", [{ key: UNREACHABLE, operator: "Exists" }], undefined],
    ["that tolerates all taints", [{ operator: "Exists" }], undefined],
    [
      "that tolerates another effect",
      [{ key: UNREACHABLE, operator: "Exists", effect: "NoSchedule" }],
      SEEN,
    ],
    [
      "with several tolerations, of which the first applies",
      [
        { key: UNREACHABLE, operator: "Exists", tolerationSeconds: 60 },
        { key: UNREACHABLE, operator: "Exists", tolerationSeconds: 30 },
      ],
      SEEN + 60_000,
    ],
    [
      "with negative tolerationSeconds",
      [{ key: UNREACHABLE, operator: "Exists", tolerationSeconds: -5 }],
      SEEN,
    ],
  ])("returns the eviction time of a pod %s", (_who, tolerations, wanted) => {
    expect(at(pod(...tolerations), taint)).toBe(wanted);
  });

  it("uses the earliest eviction time of several taints", () => {
    const other: Taint = { key: "x", effect: "NoExecute" };
    const tolerant = pod({ key: UNREACHABLE, operator: "Exists", tolerationSeconds: 3_000 });
    const seen = ({ key }: Taint): number => (key === "x" ? SEEN + 1_000 : SEEN);
    expect(evictionMs(tolerant, [taint, other], seen)).toBe(SEEN + 1_000);
  });

  it("compares the values of taints", () => {
    const valued: Taint = { key: "x", value: "1", effect: "NoExecute" };
    expect(at(pod({ key: "x", value: "1", tolerationSeconds: 10 }), valued)).toBe(SEEN + 10_000);
    expect(at(pod({ key: "x", value: "2", tolerationSeconds: 10 }), valued)).toBe(SEEN);
  });

  it("never evicts for a NoSchedule taint", () => {
    expect(at(pod(), { key: "x", effect: "NoSchedule" })).toBeUndefined();
  });
});
