import type { PodDisruptionBudget } from "@sagong/api/gen/policy-v1";
import { describe, expect, it } from "vitest";
import { podInfo, podOf } from "../../testing/cluster-objects.ts";
import { DisruptionBudgets } from "./disruption-budgets.ts";

let made = 0;
const budget = (
  disruptionsAllowed: number,
  matchLabels: Record<string, string>,
  { namespace = "default", disruptedPods = {} } = {},
): PodDisruptionBudget => ({
  metadata: { name: `b${made++}`, namespace },
  spec: { selector: { matchLabels } },
  status: {
    disruptionsAllowed,
    disruptedPods,
    currentHealthy: 0,
    desiredHealthy: 0,
    expectedPods: 0,
  },
});

describe("DisruptionBudgets", () => {
  const pods = ["web-1", "web-2", "db-1"].map((name) =>
    podInfo(podOf(name, { labels: { app: name.split("-")[0] ?? "" } })),
  );
  it.each<[string, PodDisruptionBudget[], string[]]>([
    ["none", [], []],
    ["a budget that allows one disruption", [budget(1, { app: "web" })], ["web-2"]],
    ["a budget that allows no disruption", [budget(0, { app: "web" })], ["web-1", "web-2"]],
    ["a budget in another namespace", [budget(0, { app: "web" }, { namespace: "other" })], []],
    ["a budget that selects no pods", [budget(0, {})], []],
    [
      "a budget that has already counted an eviction",
      [budget(0, { app: "web" }, { disruptedPods: { "web-1": "2026-01-01T00:00:00Z" } })],
      ["web-2"],
    ],
    ["two", [budget(1, { app: "web" }), budget(0, { app: "db" })], ["web-2", "db-1"]],
  ])("finds the pods that violate a budget: %s", (_, budgets, violating) => {
    const known = new DisruptionBudgets();
    for (const one of budgets) known.set(one);
    const split = known.split(pods);
    const names = split.violating.map(({ pod }) => pod.metadata.name);
    expect(names).toEqual(violating);
    expect(split.allowed).toEqual(pods.filter((one) => !split.violating.includes(one)));
  });

  it("counts an evicted pod only until the budget's status includes it", () => {
    const known = new DisruptionBudgets();
    const ready = { conditions: [{ type: "Ready", status: "True" }] };
    const all = pods.map(({ pod }) => ({ ...pod, status: ready }));
    const [first, second] = all;
    if (!first || !second) throw new Error("there are three pods");
    const mine = budget(1, { app: "web" });
    const setBudgetStatus = (
      currentHealthy: number,
      disruptionsAllowed: number,
      disruptedPods = {},
    ): void =>
      known.set({
        ...mine,
        status: {
          currentHealthy,
          disruptionsAllowed,
          disruptedPods,
          desiredHealthy: 1,
          expectedPods: 2,
        },
      });
    const countViolating = (): number => known.split([podInfo(second)]).violating.length;
    for (const pod of all) known.setPod(pod);
    setBudgetStatus(2, 1);
    const { shares } = known.split([podInfo(second)]);
    expect([countViolating(), known.isSplitStillValid(shares)]).toEqual([0, true]);
    known.markEvicted(first);
    known.setPod(first); // The status does not show it yet.
    expect([countViolating(), known.isSplitStillValid(shares)]).toEqual([1, false]);
    known.unmarkEvicted(first);
    expect([countViolating(), known.isSplitStillValid(shares)]).toEqual([0, true]);
    known.markEvicted(first);
    known.deletePod(first);
    expect(countViolating()).toBe(1);
    const third = podInfo(podOf("web-3", { labels: { app: "web" } })).pod;
    known.setPod({ ...third, status: ready });
    setBudgetStatus(2, 1);
    expect(countViolating()).toBe(0);
    setBudgetStatus(1, 0, { "web-3": "2026-01-01T00:00:00Z" }); // Another client evicts web-3.
    expect(countViolating()).toBe(1);
  });
});
