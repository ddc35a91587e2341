import { describe, expect, it } from "vitest";
import { nodeRows, podRows } from "./usage-rows.ts";

const pod = (name: string, containers: Readonly<Record<string, readonly [string, string]>>) => ({
  metadata: { name, namespace: "shop" },
  containers: Object.entries(containers).map(([container, [cpu, memory]]) => ({
    name: container,
    usage: { cpu, memory },
  })),
});
const PODS = [
  pod("web", { main: ["1500001n", "1Mi"], side: ["1m", "512Ki"] }),
  pod("db", { main: ["1", "1Gi"] }),
];

describe("podRows()", () => {
  it("adds up the containers of each pod, by name", () => {
    expect(podRows(PODS, { withNamespace: true, containers: false, order: undefined })).toEqual([
      ["NAMESPACE", "NAME", "CPU(cores)", "MEMORY(bytes)"],
      ["shop", "db", "1000m", "1024Mi"],
      ["shop", "web", "3m", "1Mi"],
    ]);
  });

  it("returns one row per container, sorted by highest usage", () => {
    expect(podRows(PODS, { withNamespace: false, containers: true, order: "cpu" })).toEqual([
      ["POD", "NAME", "CPU(cores)", "MEMORY(bytes)"],
      ["db", "main", "1000m", "1024Mi"],
      ["web", "main", "2m", "1Mi"],
      ["web", "side", "1m", "0Mi"],
    ]);
  });
});

describe("nodeRows()", () => {
  it("shows usage relative to each node's resources", () => {
    const nodes = [{ metadata: { name: "a" }, usage: { cpu: "500m", memory: "1Gi" } }];
    const capacities = new Map([["a", { cpu: "2", memory: "4Gi" }]]);
    expect(nodeRows(nodes, { capacities, order: undefined })[1]).toEqual([
      "a",
      "500m",
      "25%",
      "1024Mi",
      "25%",
    ]);
    const unknown = { capacities: new Map(), order: undefined };
    expect(nodeRows(nodes, unknown)[1]).toEqual(["a", "500m", "<unknown>", "1024Mi", "<unknown>"]);
  });
});
