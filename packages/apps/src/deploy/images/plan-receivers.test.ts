import type { Stored } from "@sagong/api";
import type { Node } from "@sagong/api/gen/core-v1";
import { describe, expect, it } from "vitest";
import { planForPlatform, planReceivers } from "./plan-receivers.ts";

function node(
  name: string,
  { kubeletVersion = "v1.36.0+sagong.0.1.0", ready = "True", unschedulable = false } = {},
): Stored<Node> {
  const status = {
    addresses: [{ type: "InternalIP", address: "10.0.0.1" }],
    daemonEndpoints: { kubeletEndpoint: { Port: 10_250 } },
    nodeInfo: { kubeletVersion, architecture: "amd64" },
    conditions: [{ type: "Ready", status: ready }],
  };
  return { metadata: { name }, spec: { unschedulable }, status } as unknown as Stored<Node>;
}

describe("planReceivers()", () => {
  it("puts cordoned nodes last, and warns about each node that it leaves out", () => {
    const { receivers, warnings } = planReceivers([
      node("a", { unschedulable: true }),
      node("b", { ready: "Unknown" }),
      node("c", { kubeletVersion: "v1.34.3" }),
      node("d"),
    ]);
    expect(receivers.map(({ name }) => name)).toEqual(["d", "a"]);
    expect(warnings).toEqual([
      "Node b is skipped: it is not ready",
      "Node c does not run Sagong's node agent. Its pods need images from a registry",
    ]);
  });

  it("advises a registry for a cluster of kubelets", () => {
    expect(() => planReceivers([node("a", { kubeletVersion: "v1.34.3" })])).toThrow(
      /no node of this cluster runs Sagong's node agent. Push the image to a registry/,
    );
  });

  it("fails when no node is ready", () => {
    expect(() => planReceivers([node("a", { ready: "False" })])).toThrow(/no node is ready/);
  });
});

describe("planForPlatform()", () => {
  const intel = { name: "a", platform: "linux/amd64" };
  const arm = { name: "b", platform: "linux/arm64" };
  const image = { name: "web", platform: "linux/arm64" };

  it("warns about nodes with another processor", () => {
    expect(planForPlatform([intel, arm], image)).toEqual({
      receivers: [arm],
      warnings: ["Node a has linux/amd64 and cannot run web (linux/arm64)"],
    });
  });

  it("names the platform to build for when no node can run the image", () => {
    expect(() => planForPlatform([intel], image)).toThrow(/set `platform: linux\/amd64`/);
  });
});
