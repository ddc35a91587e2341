import { expect, it } from "vitest";
import { initialHistory } from "./behavior.ts";
import { idleAtMs, type IdleWorkload, planByTraffic, stopsWhenIdle } from "./idle-plan.ts";

const NOW = 1_000_000;
const RUNNING: IdleWorkload = {
  replicas: 2,
  maxReplicas: 3,
  lastUseMs: NOW - 50_000,
  runningSinceMs: NOW - 900_000,
  timeoutMs: 60_000,
  nowMs: NOW,
  obstacle: undefined,
};

it.each([
  ["keeps running while its Services are in use", {}, undefined],
  ["keeps its only pod without metrics", { replicas: 1, maxReplicas: 1 }, 1],
  ["stops after the timeout", { lastUseMs: NOW - 60_000 }, 0],
  ["stops if it was never used", { lastUseMs: undefined }, 0],
  ["gets the whole timeout after its start", { lastUseMs: 0, runningSinceMs: NOW - 1 }, undefined],
  ["keeps running if its traffic cannot be observed", { lastUseMs: 0, obstacle: "UDP" }, undefined],
  ["starts when a client is waiting", { replicas: 0, lastUseMs: NOW }, 1],
  ["stays stopped while it is unused", { replicas: 0, lastUseMs: undefined }, 0],
  ["starts if its traffic cannot be observed", { replicas: 0, obstacle: "UDP" }, 1],
])("planByTraffic() decides that a workload %s", (_name, change, expected) => {
  expect(planByTraffic({ ...RUNNING, ...change }, initialHistory(2, NOW))?.replicas).toBe(expected);
});

it("idleAtMs() is the time of the next decision, if there is one", () => {
  expect(idleAtMs(RUNNING)).toBe(NOW + 10_000);
  expect(idleAtMs({ ...RUNNING, replicas: 0 })).toBeUndefined();
});

it("stopsWhenIdle() is false if a metric has a value even when no pod runs", () => {
  const spec = { scaleTargetRef: { kind: "Deployment", name: "web" }, maxReplicas: 3 };
  expect(stopsWhenIdle({ ...spec, minReplicas: 0, metrics: [{ type: "Resource" }] })).toBe(true);
  expect(stopsWhenIdle({ ...spec, minReplicas: 0, metrics: [{ type: "External" }] })).toBe(false);
  expect(stopsWhenIdle({ ...spec, minReplicas: 1 })).toBe(false);
});
