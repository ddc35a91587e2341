import { mkdirSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { NODES } from "@sagong/api";
import { MetricsRegistry, silentLogger } from "@sagong/base";
import { realClock } from "@sagong/base/real";
import { openMemoryCluster } from "@sagong/insight/fork";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { CsiDrivers } from "../storage/csi/csi-drivers.ts";
import { CsiVolumes } from "../storage/csi/csi-volumes.ts";
import { startStorageDriver } from "../storage/csi/testing/storage-driver.ts";
import { AgentMetrics } from "./agent-metrics.ts";
import { claimUsage } from "./claim-usage.ts";

const DRIVER = "disks.example.com";

let dir: string;
let link: string;
beforeAll(() => {
  dir = mkdtempSync(join(tmpdir(), "du-")); // macOS allows a socket's path only 103 bytes.
  link = join(dir, "link");
  mkdirSync(join(dir, "volume"));
  symlinkSync(join(dir, "volume"), link);
});
afterAll(() => rmSync(dir, { recursive: true, force: true }));

describe("claimUsage()", () => {
  it("falls back to the disk's usage if no driver reports any", async () => {
    const usage = await claimUsage(link, undefined);
    expect(usage?.capacityBytes).toBeGreaterThan(0);
    expect(await claimUsage(join(dir, "absent"), undefined)).toBeUndefined();
  });

  it("uses the usage that the driver reports, and exports it as node metrics", async () => {
    const clock = realClock();
    const cluster = await openMemoryCluster({ clock });
    const { client } = cluster;
    const nodeName = "node-1";
    await client.create(NODES, { metadata: { name: nodeName } });
    mkdirSync(join(dir, "plugins_registry"));
    const driver = await startStorageDriver({ name: DRIVER, dataDir: dir });
    const { signal } = new AbortController();
    const dependencies = { client, clock, nodeName, signal, logger: silentLogger };
    const drivers = new CsiDrivers(dependencies);
    const endpoint = join(dir, "plugins", DRIVER, "csi.sock");
    const plugin = { type: "CSIPlugin", name: DRIVER, endpoint, supportedVersions: ["1.9.0"] };
    await drivers.add(plugin);
    const targets = { "pod-1": [join(dir, "volume")] };
    const record = { driver: DRIVER, handle: "v", targets };
    writeFileSync(join(dir, "csi-volumes.json"), JSON.stringify({ v: record }));
    const volumes = new CsiVolumes(dir, { ...dependencies, drivers });
    const usage = await claimUsage(link, (target) => volumes.usageOf(target));
    expect(usage).toMatchObject({ availableBytes: 70, capacityBytes: 100, usedBytes: 30 });
    const pvcRef = { name: "data", namespace: "shop" };
    const time = "2026-01-01T00:00:00Z";
    const podRef = { name: "p", namespace: "shop", uid: "u" };
    const volume = usage ? [{ name: "v", pvcRef, time, ...usage }] : [];
    const pod = { podRef, containers: [], volume };
    const text = new AgentMetrics(nodeName, { clock, metrics: new MetricsRegistry() }).render({
      containers: [],
      sandboxes: [],
      pods: [pod],
    });
    expect(text).toContain(
      'kubelet_volume_stats_used_bytes{namespace="shop",persistentvolumeclaim="data"} 30',
    );
    await drivers.close();
    await driver.stop();
    await cluster.close();
  });
});
