import { POD_DISRUPTION_BUDGETS } from "@sagong/api";
import type { Pod } from "@sagong/api/gen/core-v1";
import { describe, expect, it } from "vitest";
import { SimulatedWorld } from "../../world/simulated-world.ts";
import { SimulatedStore } from "../simulated-store.ts";
import type { Verb } from "../simulated-watch.ts";
import { ViolationLog } from "../violation-log.ts";
import { DISRUPTION_BUDGET } from "./disruption-budget.ts";

const POD: Pod = {
  metadata: { name: "a", namespace: "default", uid: "a" },
  spec: { nodeName: "n", containers: [] },
  status: { phase: "Running", conditions: [{ type: "Ready", status: "True" }] },
};
const EVICTED = { type: "DisruptionTarget", status: "True", reason: "EvictionByEvictionAPI" };
const MARKED: Pod = {
  ...POD,
  status: { phase: "Running", conditions: [{ type: "Ready", status: "True" }, EVICTED] },
};

/**
 * Deletes the only pod, whose disruption budget requires one pod, and returns the violations.
 * `asked` lists the requests for that pod.
 */
async function violationsAfterDelete(pod: Pod, asked: readonly Verb[]): Promise<readonly string[]> {
  const world = new SimulatedWorld(1);
  const violationLog = new ViolationLog(world);
  const store = new SimulatedStore((change) => checker.onChange(change));
  const checker = DISRUPTION_BUDGET.check({
    world,
    store,
    violationLog,
    askedBy: (verb) => (asked.includes(verb) ? { program: "user", atMs: 0 } : undefined),
    running: () => [],
  });
  const metadata = { name: "web", namespace: "default" };
  const budget = { metadata, spec: { minAvailable: 1 } };
  await store.create(`/${POD_DISRUPTION_BUDGETS.resource}/default/web`, budget);
  const version = await store.create("/pods/default/a", pod);
  await store.delete("/pods/default/a", version ?? 0);
  return violationLog.violations.map(({ guarantee }) => guarantee);
}

describe("the disruption budget checker", () => {
  it("detects an eviction that violates the budget, even if a user also asked to delete the pod", async () => {
    expect(await violationsAfterDelete(POD, ["evict"])).toEqual(["budget-kept"]);
    expect(await violationsAfterDelete(MARKED, ["evict", "delete"])).toEqual(["budget-kept"]);
  });

  it("lets a user delete a pod whose eviction was refused", async () => {
    expect(await violationsAfterDelete(POD, ["evict", "delete"])).toEqual([]);
  });
});
