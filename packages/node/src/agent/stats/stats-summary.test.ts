import { expect, it } from "vitest";
import type { ContainerState } from "../runtime/model/container-state.ts";
import { statsSummary } from "./stats-summary.ts";

const counts = { rxBytes: 10, rxErrors: 0, txBytes: 20, txErrors: 1 };
const more = { rxPackets: 2, rxDropped: 1, txPackets: 3, txDropped: 0 };

it("statsSummary() includes network statistics for a pod with its own network", () => {
  const used = { startedAtMs: 0, atMs: 1_000, cores: 0, cpuSeconds: 1, memoryBytes: 1 };
  const own = { ...used, interfaces: [{ name: "eth0", ...counts, ...more }] };
  const ids = ["own", "shared"];
  const { pods } = statsSummary({
    nodeName: "node-1",
    usage: new Map([
      ["own", own],
      ["shared", used],
    ]),
    machine: undefined,
    pods: ids.map((name) => ({ metadata: { name, namespace: "shop", uid: name } })),
    containers: ids.map((id) => ({ id, sandboxId: id, name: "c" }) as unknown as ContainerState),
    podUids: new Map(ids.map((id) => [id, id])),
    disks: new Map(),
    signals: {},
    interfaces: [],
  });
  const eth0 = { name: "eth0", ...counts };
  expect(pods.map(({ network }) => network)).toEqual([
    { time: expect.any(String), ...eth0, interfaces: [eth0] },
    undefined,
  ]);
});

it("statsSummary() reports the three memory values that the kubelet's clients read", () => {
  const memory = { memoryBytes: 50, residentBytes: 40, cacheBytes: 30 };
  const { node } = statsSummary({
    nodeName: "node-1",
    usage: new Map(),
    machine: { startedAtMs: 0, atMs: 1_000, cores: 0, cpuSeconds: 1, ...memory },
    pods: [],
    containers: [],
    podUids: new Map(),
    disks: new Map(),
    signals: {},
    interfaces: [],
  });
  expect(node.memory).toMatchObject({ workingSetBytes: 50, rssBytes: 40, usageBytes: 70 });
});
