import type { Pod } from "@sagong/api/gen/core-v1";
import type { PodDisruptionBudget, PodDisruptionBudgetStatus } from "@sagong/api/gen/policy-v1";
import { describe, expect, it } from "vitest";
import { checkDisruptionBudget, withRecordedDisruption } from "./check-disruption-budget.ts";

function pod(phase: string, isReady = true, more: Partial<Pod["metadata"]> = {}): Pod {
  return {
    metadata: { name: "p", labels: { app: "web" }, ...more },
    status: { phase, conditions: [{ type: "Ready", status: isReady ? "True" : "False" }] },
  };
}

function budget(
  status: Partial<PodDisruptionBudgetStatus> = {},
  spec: PodDisruptionBudget["spec"] = {},
): PodDisruptionBudget {
  const counts = { currentHealthy: 3, desiredHealthy: 2, disruptionsAllowed: 1, expectedPods: 3 };
  return {
    metadata: { name: "web", generation: 2 },
    spec: { selector: { matchLabels: { app: "web" } }, ...spec },
    status: { ...counts, observedGeneration: 2, ...status },
  };
}

const going = pod("Running", true, { deletionTimestamp: "2026-01-01T00:00:00Z" });
const sick = pod("Running", false);
const short = { currentHealthy: 1, disruptionsAllowed: 0 };

describe("checkDisruptionBudget()", () => {
  it.each([
    ["a pod without a budget", pod("Running"), [], "free"],
    [
      "a pod that the budget does not select",
      pod("Running"),
      [budget({}, { selector: undefined })],
      "free",
    ],
    ["a succeeded pod", pod("Succeeded"), [budget()], "free"],
    ["a failed pod", pod("Failed"), [budget()], "free"],
    ["a terminating pod", going, [budget()], "free"],
    ["a pending pod", pod("Pending"), [budget()], "unchanged"],
    ["a running pod", pod("Running"), [budget()], "budget"],
    [
      "a pod whose budget selects all pods",
      pod("Running"),
      [budget({}, { selector: {} })],
      "budget",
    ],
    ["an unready pod with enough healthy pods", sick, [budget()], "unchanged"],
    ["an unready pod with too few healthy pods", sick, [budget(short)], "budget"],
    [
      "an unready pod under the AlwaysAllow policy",
      sick,
      [budget(short, { unhealthyPodEvictionPolicy: "AlwaysAllow" })],
      "unchanged",
    ],
  ] as const)("decides whether to allow the eviction for %s", (_, evicted, budgets, type) => {
    expect(checkDisruptionBudget(evicted, budgets).type).toBe(type);
  });

  it("refuses a pod with two budgets", () => {
    expect(() => checkDisruptionBudget(pod("Running"), [budget(), budget()])).toThrow(
      expect.objectContaining({
        code: 500,
        message:
          "This pod has more than one PodDisruptionBudget, which the eviction subresource does not support.",
      }),
    );
  });
});

describe("withRecordedDisruption()", () => {
  const NOW = "2026-01-01T00:00:00Z";

  it("decrements the allowed disruptions, and records the pod", () => {
    expect(withRecordedDisruption(budget(), "p", NOW).status).toMatchObject({
      disruptionsAllowed: 0,
      disruptedPods: { p: NOW },
      conditions: [{ type: "DisruptionAllowed", status: "False", reason: "InsufficientPods" }],
    });
  });

  const failed = {
    type: "DisruptionAllowed",
    status: "False",
    reason: "SyncFailed",
    message: "no scale",
    lastTransitionTime: NOW,
  };
  it.each([
    [{ observedGeneration: 1 }, "is still being processed by the server."],
    [{ ...short }, "needs 2 healthy pods and has 1 currently"],
    [
      { disruptionsAllowed: 0, conditions: [failed] },
      "does not allow evicting pods currently because it failed sync: no scale",
    ],
    [
      { disruptionsAllowed: 0, conditions: [{ ...failed, reason: "Other" }] },
      "does not allow evicting pods currently (Other): no scale",
    ],
    [{ disruptionsAllowed: 0 }, "does not allow evicting pods currently"],
  ])("refuses with 429 if the status is %j", (status, why) => {
    expect(() => withRecordedDisruption(budget(status), "p", NOW)).toThrow(
      expect.objectContaining({
        code: 429,
        message: "Cannot evict pod as it would violate the pod's disruption budget.",
        details: expect.objectContaining({
          causes: [{ reason: "DisruptionBudget", message: `The disruption budget web ${why}` }],
        }),
      }),
    );
  });

  it("refuses with 403 while 2,000 evictions are still unconfirmed", () => {
    const disruptedPods = Object.fromEntries(
      Array.from({ length: 2_001 }, (_, i) => [`p${i}`, NOW]),
    );
    expect(() => withRecordedDisruption(budget({ disruptedPods }), "p", NOW)).toThrow(
      expect.objectContaining({ code: 403 }),
    );
  });
});
