import { type KubeObject, NODES } from "@sagong/api";
import { expect, it } from "vitest";
import { NOW, whyOf } from "./testing/why-of.js";

it.each([
  [600_000, "has a clock that is 10m ahead of this machine's"],
  [30_000, "is ready and accepts pods"],
  [-330_000, "is ready and accepts pods"], // Its last report, five minutes ago.
])("explainClock() compares the time of the last report, %i ms from now", (aheadMs, text) => {
  const lastHeartbeatTime = new Date(Date.parse(NOW) + aheadMs).toISOString();
  const node = {
    apiVersion: "v1",
    kind: "Node",
    metadata: { name: "a" },
    status: { conditions: [{ type: "Ready", status: "True", lastHeartbeatTime }] },
  } as KubeObject;
  expect(whyOf(NODES, { objects: [node] }).text).toBe(text);
});
