import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { claimDataDir, markReady } from "@sagong/orchestrator/parts";
import { afterEach, beforeEach, describe, expect, it } from "vitest";
import { checkNetwork, ignoredPortOffsetWarning } from "./dev-cluster.ts";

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

describe("checkNetwork()", () => {
  function check(record: string, network?: "host" | "pods"): readonly string[] {
    writeFileSync(join(dataDir, "cluster.json"), `{"format":1,"members":1${record}}`);
    const said: string[] = [];
    checkNetwork({ dataDir, network }, { say: (sentence) => said.push(sentence) });
    return said;
  }

  it("names --network=host until the user has passed it", () => {
    const step = expect.stringContaining("--network=host");
    expect(check("")).toContainEqual(step);
    expect(check("", "host")).not.toContainEqual(step);
    expect(check(',"isNetworkChosen":true')).not.toContainEqual(step);
  });

  it("rejects another kind than that of the cluster", () => {
    expect(() => check("", "pods")).toThrow(
      `Cannot use --network pods: the cluster in ${dataDir} was created with --network host; to create a new one, add --reset`,
    );
  });
});
