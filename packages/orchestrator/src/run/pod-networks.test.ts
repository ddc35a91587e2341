import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, describe, expect, it } from "vitest";
import { claimDataDir } from "../layout/claim-data-dir.ts";
import { recordSuccessfulStart, writeRecord } from "../layout/cluster-record.ts";
import { hostNetwork, type NetworkKind, podNetwork } from "../layout/network.ts";
import { chooseNetwork } from "./pod-networks.ts";

let dataDir: string;
beforeEach(() => {
  dataDir = mkdtempSync(join(tmpdir(), "sagong-network-"));
});
afterEach(() => rmSync(dataDir, { recursive: true }));

/** Chooses and records a network as `sagong start` does. */
async function start(machine: "able" | "unable", network?: NetworkKind): Promise<string> {
  const obstacle = machine === "able" ? undefined : "there is no nft";
  const { kind, isChosen } = chooseNetwork({ dataDir, network }, () => obstacle);
  (await claimDataDir({ dataDir, members: 0, networkKind: kind, isNetworkChosen: isChosen }))();
  return `${kind} by ${isChosen ? "choice" : "default"}`;
}

describe("chooseNetwork()", () => {
  it("gives a new cluster pod networks, and never takes them away", async () => {
    expect(await start("able")).toBe("pods by default");
    recordSuccessfulStart(dataDir, 1);
    expect(await start("able")).toBe("pods by default");
    await expect(start("unable")).rejects.toThrow("there is no nft");
    await expect(start("able", "host")).rejects.toThrow("contains a cluster with --network pods");
  });

  it("remembers that the user has accepted the machine's network", async () => {
    expect(await start("unable")).toBe("host by default");
    recordSuccessfulStart(dataDir, 1);
    expect(await start("able")).toBe("host by default");
    expect(await start("able", "host")).toBe("host by choice");
    expect(await start("able")).toBe("host by choice");
  });

  it("chooses again if the first start has failed", async () => {
    await start("unable");
    expect(await start("able")).toBe("pods by default");
    expect(await start("able", "host")).toBe("host by choice");
    expect(await start("able")).toBe("host by choice");
  });

  it.each([
    [hostNetwork(0), "host by default"],
    [podNetwork(0), "pods by choice"],
    [undefined, "host by default"],
  ])("reads the record of an earlier version with %j", async (network, expected) => {
    writeRecord(dataDir, { format: 1, members: 0, hasRun: true, network });
    expect(await start("able")).toBe(expected);
  });
});
