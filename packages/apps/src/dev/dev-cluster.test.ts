import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { claimDataDir, markReady } from "@sagong/orchestrator/parts";
import { afterEach, beforeEach, describe, expect, it } from "vitest";
import { chooseNetwork, ignoredPortOffsetWarning } from "./dev-cluster.js";

let dataDir: string;
beforeEach(() => {
  dataDir = mkdtempSync(join(tmpdir(), "sagong-dev-cluster-"));
});
afterEach(() => rmSync(dataDir, { recursive: true }));

it("ignoredPortOffsetWarning() warns that a port offset does not change a running cluster's ports", async () => {
  const release = await claimDataDir({ dataDir, members: 1 });
  expect(ignoredPortOffsetWarning({ dataDir, portOffset: 5_000 })).toBeUndefined();
  markReady(dataDir);
  expect(ignoredPortOffsetWarning({ dataDir, portOffset: 5_000 })).toContain(
    "no effect: --port-offset 5000 (it has 0)",
  );
  expect(ignoredPortOffsetWarning({ dataDir, portOffset: 0 })).toBeUndefined();
  expect(ignoredPortOffsetWarning({ dataDir })).toBeUndefined();
  release();
});

describe("chooseNetwork()", () => {
  let said: string[];
  const choose = (network?: "host" | "pods"): string =>
    chooseNetwork({ dataDir, network }, { say: (sentence) => said.push(sentence) });

  beforeEach(() => {
    said = [];
  });

  it("uses the host network for a new cluster that requests it", () => {
    expect(choose("host")).toBe("host");
    expect(said).toEqual([]);
  });

  it("prints the reason before it falls back to the host network", () => {
    const kind = choose();
    const why = /^The containers share .* Cannot give pods networks of their own/;
    expect(kind).toBe(said.some((sentence) => why.test(sentence)) ? "host" : "pods");
  });

  it("keeps an existing cluster's network mode, and rejects a request for a different mode", async () => {
    const release = await claimDataDir({ dataDir, members: 1, networkKind: "pods" });
    markReady(dataDir);
    expect([choose(), choose("pods")]).toEqual(["pods", "pods"]);
    release();
    expect(() => choose("host")).toThrow(
      `Cannot use --network host: the cluster in ${dataDir} was created with --network pods; to create a new one, add --reset`,
    );
  });

  it("assumes the host network for a cluster that version 0.1.0 created", () => {
    writeFileSync(join(dataDir, "cluster.json"), '{"format":1,"members":1}\n');
    expect(choose()).toBe("host");
    expect(() => choose("pods")).toThrow("was created with --network host");
  });
});
