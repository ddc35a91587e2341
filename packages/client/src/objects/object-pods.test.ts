import { expect, it } from "vitest";
import type { KubeObject } from "@sagong/api";
import type { ApiCalls } from "./api-calls.ts";
import { objectPods } from "./object-pods.ts";

const pod = (
  name: string,
  phase: string,
  isReady: boolean,
  deletionTimestamp?: string,
): object => ({
  metadata: { name, deletionTimestamp },
  status: { phase, conditions: [{ type: "Ready", status: isReady ? "True" : "False" }] },
});

it("prefers healthy pods and pods that are not terminating", async () => {
  const items = [
    pod("leaving-pending", "Pending", false, "2026-12-22T06:00:00Z"),
    pod("pending", "Pending", false),
    pod("leaving-ready", "Running", true, "2026-12-22T06:00:00Z"),
    pod("running", "Running", false),
    pod("ready", "Running", true),
  ];
  const calls = { list: async () => ({ items }) } as unknown as ApiCalls;
  const deployment: KubeObject & { readonly spec: object } = {
    metadata: { name: "web", namespace: "default" },
    spec: { selector: { matchLabels: { app: "web" } } },
  };
  const pods = await objectPods({ calls }, deployment);
  expect(pods?.map(({ metadata }) => metadata.name)).toEqual([
    "ready",
    "leaving-ready",
    "running",
    "pending",
    "leaving-pending",
  ]);
});
