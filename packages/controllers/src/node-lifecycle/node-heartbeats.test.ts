import type { Stored } from "@sagong/api";
import type { Lease } from "@sagong/api/gen/coordination-v1";
import type { Node } from "@sagong/api/gen/core-v1";
import { asStored } from "@sagong/api/testing";
import { describe, expect, it } from "vitest";
import { NodeHeartbeats } from "./node-heartbeats.ts";

const node: Stored<Node> = asStored({ metadata: { name: "n", uid: "u" } });
const leaseRenewedAt = (renewTime: string): Lease => ({
  metadata: { name: "n" },
  spec: { renewTime },
});

describe("NodeHeartbeats", () => {
  it("measures missed heartbeats from when it observed the last update, not from the timestamp", () => {
    const heartbeats = new NodeHeartbeats(5_000);
    expect(heartbeats.silentMs(node, leaseRenewedAt("1999"), 1_000)).toBe(0);
    expect(heartbeats.silentMs(node, leaseRenewedAt("1999"), 41_000)).toBe(40_000);
    expect(heartbeats.silentMs(node, leaseRenewedAt("1998"), 42_000)).toBe(0);
    const conditions = [{ type: "Ready", status: "True", lastHeartbeatTime: "x" }];
    const reported = { ...node, status: { conditions } };
    expect(heartbeats.silentMs(reported, leaseRenewedAt("1998"), 50_000)).toBe(0);
  });

  it("does not count a pause of the controller as missed heartbeats", () => {
    const heartbeats = new NodeHeartbeats(5_000);
    const silentMs = (nowMs: number): number => {
      heartbeats.startCheck(nowMs);
      return heartbeats.silentMs(node, undefined, nowMs);
    };
    expect([0, 5_000, 10_000].map(silentMs)).toEqual([0, 5_000, 10_000]);
    expect([3_600_000, 3_605_000].map(silentMs)).toEqual([0, 5_000]);
  });
});
