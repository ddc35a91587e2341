import type { Pod } from "@sagong/api/gen/core-v1";
import { expect, it } from "vitest";
import { planShutdownGroups } from "./shutdown-waves.ts";

const pod = (priority: number, terminationGracePeriodSeconds: number): Pod => ({
  metadata: {},
  spec: { priority, terminationGracePeriodSeconds, containers: [] },
});

it("planShutdownGroups() stops critical pods last, each within its own grace period", () => {
  const grace = { graceMs: 8_000, criticalMs: 2_000 };
  const web = { containerId: "web", pod: pod(0, 30) };
  const quick = { containerId: "quick", pod: pod(1_000, 1) };
  const dns = { containerId: "dns", pod: pod(2_000_000_000, 30) };
  const stray = { containerId: "stray", pod: undefined };
  expect(planShutdownGroups([dns, web, quick, stray], grace)).toEqual([
    [
      { containerId: "web", graceMs: 6_000 },
      { containerId: "quick", graceMs: 1_000 },
      { containerId: "stray", graceMs: 6_000 },
    ],
    [{ containerId: "dns", graceMs: 2_000 }],
  ]);
  expect(planShutdownGroups([web], grace)).toEqual([[{ containerId: "web", graceMs: 8_000 }]]);
  expect(planShutdownGroups([dns], grace)).toEqual([[{ containerId: "dns", graceMs: 8_000 }]]);
});
