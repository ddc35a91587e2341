import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { NODES, RESOURCE_SLICES, type Stored } from "@sagong/api";
import type { Pod } from "@sagong/api/gen/core-v1";
import { silentLogger, VirtualClock } from "@sagong/base";
import { type MemoryCluster, openMemoryCluster } from "@sagong/insight/fork";
import { afterEach, beforeEach, describe, expect, it, vi } from "vitest";
import { DeviceRecords } from "./device-records.ts";
import { DraDrivers } from "./dra-drivers.ts";

describe("DraDrivers", () => {
  const clock = new VirtualClock();
  let folder: string;
  let cluster: MemoryCluster;
  let drivers: DraDrivers;

  beforeEach(async () => {
    folder = mkdtempSync(join(tmpdir(), "sagong-drivers-"));
    cluster = await openMemoryCluster({ clock });
    drivers = new DraDrivers({
      client: cluster.client,
      clock,
      logger: silentLogger,
      nodeName: "a",
      records: new DeviceRecords(join(folder, "devices.json")),
      signal: new AbortController().signal,
    });
  });
  afterEach(async () => {
    await drivers.close();
    await cluster.close();
    rmSync(folder, { recursive: true });
  });

  const plugin = (name: string) => ({
    type: "DRAPlugin",
    name,
    endpoint: join(folder, "nobody.sock"),
    supportedVersions: ["v1.DRAPlugin"],
  });
  const createSlice = async (name: string, driver: string, nodeName: string): Promise<void> => {
    const { uid } = (await cluster.client.get(NODES, { name: nodeName })).metadata;
    const ownerReferences = [{ apiVersion: "v1", kind: "Node", name: nodeName, uid }];
    const pool = { name: nodeName, generation: 1, resourceSliceCount: 1 };
    const spec = { driver, nodeName, pool, devices: [{ name: "one" }] };
    await cluster.client.create(RESOURCE_SLICES, { metadata: { name, ownerReferences }, spec });
  };
  const slices = async (): Promise<readonly string[]> =>
    (await cluster.client.list(RESOURCE_SLICES)).items.map(({ metadata }) => metadata.name ?? "");

  it("deletes the ResourceSlices of an unregistered driver, unless the driver soon registers again", async () => {
    for (const name of ["a", "b"]) await cluster.client.create(NODES, { metadata: { name } });
    await createSlice("back-a", "back.example.com", "a");
    await createSlice("gone-a", "gone.example.com", "a");
    await createSlice("gone-b", "gone.example.com", "b");
    for (const name of ["back.example.com", "gone.example.com"]) {
      drivers.add(plugin(name));
      drivers.remove(name);
    }
    drivers.add(plugin("back.example.com"));
    clock.advance(29_999);
    expect(await slices()).toEqual(["back-a", "gone-a", "gone-b"]);
    clock.advance(1);
    await vi.waitFor(async () => expect(await slices()).toEqual(["back-a", "gone-b"]));
  });

  it("makes a pod's end wait only for a driver that was asked to prepare its claim", async () => {
    const driver = "gpu.example.com";
    await cluster.client.create(NODES, { metadata: { name: "a" } });
    await createSlice("gpu-a", driver, "a");
    const stored = (name: string) => ({ name, uid: name, resourceVersion: "1" });
    const pod: Stored<Pod> = { metadata: stored("pod") };
    const results = [{ request: "gpu", driver, pool: "a", device: "one" }];
    const status = { allocation: { devices: { results } } };
    const claims = [{ entry: "gpu", claim: { metadata: stored("claim"), spec: {}, status } }];
    await expect(drivers.prepare(pod, claims)).rejects.toThrow("is not registered");
    await drivers.release("pod");

    drivers.add(plugin(driver));
    await expect(drivers.prepare(pod, claims)).rejects.toThrow("NodePrepareResources");
    drivers.remove(driver);
    await expect(drivers.prepare(pod, claims)).rejects.toThrow("is not registered");
    await expect(drivers.release("pod")).rejects.toThrow("is not registered");
  });

  it("deletes the slices of a driver that was removed while the agent was down", async () => {
    await cluster.client.create(NODES, { metadata: { name: "a" } });
    await createSlice("left", "gone.example.com", "a");
    drivers.start();
    clock.advance(30_000);
    await vi.waitFor(async () => expect(await slices()).toEqual([]));
  });
});
