import type { Stored } from "@sagong/api";
import type { Pod } from "@sagong/api/gen/core-v1";
import type { PodDisruptionBudget } from "@sagong/api/gen/policy-v1";
import { asStored } from "@sagong/api/testing";
import { describe, expect, it } from "vitest";
import { type BudgetPlan, planBudget } from "./plan.ts";

const NOW = Date.parse("2026-01-01T01:00:00Z");
const ago = (seconds: number): string =>
  `${new Date(NOW - seconds * 1000).toISOString().slice(0, 19)}Z`;

interface PodOptions {
  readonly owner?: string;
  readonly ready?: boolean;
  readonly going?: boolean;
}

function pod(name: string, { owner, ready = true, going = false }: PodOptions = {}): Stored<Pod> {
  const reference = {
    apiVersion: "apps/v1",
    kind: "ReplicaSet",
    name: owner ?? "",
    uid: owner ?? "",
  };
  return asStored({
    metadata: {
      name,
      ...(owner ? { ownerReferences: [{ ...reference, controller: true }] } : {}),
      ...(going ? { deletionTimestamp: ago(1) } : {}),
    },
    status: { conditions: [{ type: "Ready", status: ready ? "True" : "False" }] },
  });
}

const pods = (count: number, facts: PodOptions): Stored<Pod>[] =>
  Array.from({ length: count }, (_, i) => pod(`${facts.owner}-${i}`, facts));

function plan(
  spec: PodDisruptionBudget["spec"],
  selected: readonly Stored<Pod>[],
  disruptedPods?: Readonly<Record<string, string>>,
): BudgetPlan {
  const counts = { currentHealthy: 9, desiredHealthy: 9, disruptionsAllowed: 9, expectedPods: 9 };
  const scales = new Map([
    ["a", 4],
    ["b", 3],
  ]);
  return planBudget({
    budget: {
      metadata: { name: "web", generation: 2 },
      spec,
      status: { ...counts, disruptedPods },
    },
    pods: selected,
    scaleOf: ({ uid }) => {
      const replicas = scales.get(uid);
      return replicas === undefined ? undefined : { uid, replicas };
    },
    nowMs: NOW,
  });
}

describe("planBudget()", () => {
  const both = [...pods(4, { owner: "a" }), ...pods(3, { owner: "b" })];
  it.each([
    ["minAvailable as a number", { minAvailable: 5 }, both, [7, 5, 7, 2]],
    ["minAvailable above the number of pods", { minAvailable: 9 }, both, [7, 9, 7, 0]],
    ["minAvailable as a percentage, rounded up", { minAvailable: "50%" }, both, [7, 4, 7, 3]],
    ["maxUnavailable as a number", { maxUnavailable: 1 }, both, [7, 6, 7, 1]],
    ["maxUnavailable as a percentage, rounded up", { maxUnavailable: "30%" }, both, [7, 4, 7, 3]],
    ["controllers with missing pods", { maxUnavailable: 1 }, both.slice(2), [5, 6, 7, 0]],
    ["maxUnavailable above the number of pods", { maxUnavailable: 20 }, both, [7, 0, 7, 7]],
    ["no pods", { minAvailable: 0 }, [], [0, 0, 0, 0]],
    ["neither minAvailable nor maxUnavailable", {}, both, [7, 0, 0, 0]],
    [
      "unready or terminating pods",
      { minAvailable: 1 },
      [pod("x"), pod("y"), pod("z", { ready: false }), pod("g", { going: true })],
      [2, 1, 4, 1],
    ],
  ] as const)("computes the status for %s", (_, spec, selected, numbers) => {
    const { status } = plan(spec, selected);
    const { currentHealthy, desiredHealthy, expectedPods, disruptionsAllowed } = status;
    expect([currentHealthy, desiredHealthy, expectedPods, disruptionsAllowed]).toEqual(numbers);
    const isAllowed = disruptionsAllowed > 0;
    expect(status).toMatchObject({
      observedGeneration: 2,
      conditions: [
        {
          type: "DisruptionAllowed",
          status: isAllowed ? "True" : "False",
          reason: isAllowed ? "SufficientPods" : "InsufficientPods",
          lastTransitionTime: ago(0),
        },
      ],
    });
  });

  it("reports an error and allows no disruption if a pod's controller has no scale subresource", () => {
    const { status } = plan({ maxUnavailable: 1 }, [pod("x", { owner: "gone" })]);
    expect(status.disruptionsAllowed).toBe(0);
    expect(status.conditions).toMatchObject([
      {
        status: "False",
        reason: "SyncFailed",
        message: 'found no controller with a scale for pod "x"',
      },
    ]);
  });

  it("lists unmanaged pods, and omits them from expectedPods", () => {
    const { unmanaged, status } = plan({ maxUnavailable: 1 }, [
      pod("x"),
      ...pods(4, { owner: "a" }),
    ]);
    expect([unmanaged, status.expectedPods]).toEqual([["x"], 4]);
  });

  it("counts an evicted pod as disrupted until it is deleted, for at most 2 minutes", () => {
    const selected = [pod("new"), pod("late"), pod("going", { going: true }), pod("there")];
    const disrupted = { new: ago(30), late: ago(120), going: ago(10), gone: ago(5) };
    const { status, wakeAtMs } = plan({ minAvailable: 1 }, selected, disrupted);
    expect(status.disruptedPods).toEqual({ new: ago(30) });
    expect(status.currentHealthy).toBe(2); // The pod with the expired eviction, and the one without an eviction.
    expect(wakeAtMs).toBe(NOW + 90_000);
  });
});
