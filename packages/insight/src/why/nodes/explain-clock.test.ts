import { type KubeObject, NODES } from "@sagong/api";
import { expect, it } from "vitest";
import { NOW, explainFirstObject } from "../testing/why-of.ts";

it.each([
  [600_000, "has a clock that is 10m ahead of this machine's"],
  [30_000, "is ready and accepts pods"],
  [-330_000, "is ready and accepts pods"], // Its last report, five minutes ago.
])(
  "explainClock() checks for clock skew if the node's last heartbeat is %i ms from now",
  (aheadMs, text) => {
    const lastHeartbeatTime = new Date(Date.parse(NOW) + aheadMs).toISOString();
    const node = {
      apiVersion: "v1",
      kind: "Node",
      metadata: { name: "a" },
      status: { conditions: [{ type: "Ready", status: "True", lastHeartbeatTime }] },
    } as KubeObject;
    expect(explainFirstObject(NODES, { objects: [node] }).text).toBe(text);
  },
);
