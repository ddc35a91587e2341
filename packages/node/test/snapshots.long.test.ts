/**
 * Tests claims, snapshots, and claims restored from snapshots, with a driver that has no sidecar
 * programs.
 */
import { existsSync, readdirSync } from "node:fs";
import { join } from "node:path";
import {
  CSI_DRIVERS,
  PERSISTENT_VOLUME_CLAIMS as CLAIMS,
  PERSISTENT_VOLUMES as VOLUMES,
  STORAGE_CLASSES,
  VOLUME_ATTACHMENTS,
  VOLUME_SNAPSHOT_CLASSES,
  VOLUME_SNAPSHOT_CONTENTS,
  VOLUME_SNAPSHOTS,
} from "@sagong/api";
import type { PersistentVolumeClaim } from "@sagong/api/gen/core-v1";
import {
  type AgentCluster,
  eventually,
  openAgentCluster,
  PROCESS_TEST_TIMEOUT_MS,
} from "@sagong/fixtures/agent-cluster";
import { startDriverControllers } from "@sagong/fixtures/driver-controllers";
import { afterAll, beforeAll, expect, it, vi } from "vitest";
import {
  startStorageDriver,
  type StorageDriver,
} from "../src/agent/storage/csi/testing/storage-driver.ts";

vi.setConfig({ testTimeout: PROCESS_TEST_TIMEOUT_MS, hookTimeout: PROCESS_TEST_TIMEOUT_MS });

const DRIVER = "disks.example.com";
const SNAP = { namespace: "default", name: "snap" };

let cluster: AgentCluster;
let driver: StorageDriver;
let stopControllers: () => Promise<void>;
beforeAll(async () => {
  cluster = await openAgentCluster({ podCidr: "127.122.0.0/16" });
  const { client, dataDir } = cluster;
  driver = await startStorageDriver({ name: DRIVER, dataDir });
  await client.create(CSI_DRIVERS, {
    metadata: { name: DRIVER, annotations: { "sagong.dev/without-sidecars": "true" } },
    spec: {},
  });
  await client.create(STORAGE_CLASSES, {
    metadata: { name: "disks" },
    provisioner: DRIVER,
    allowVolumeExpansion: true,
  });
  await client.create(VOLUME_SNAPSHOT_CLASSES, {
    metadata: { name: "disks" },
    driver: DRIVER,
    deletionPolicy: "Delete",
  });
  stopControllers = await startDriverControllers(cluster);
});
afterAll(async () => {
  await stopControllers();
  await cluster.close();
  await driver.stop();
});

type Source = NonNullable<PersistentVolumeClaim["spec"]>["dataSource"];

async function createClaim(name: string, dataSource?: Source): Promise<void> {
  await cluster.client.create(CLAIMS, {
    metadata: { namespace: "default", name },
    spec: {
      accessModes: ["ReadWriteOnce"],
      storageClassName: "disks",
      resources: { requests: { storage: "1Gi" } },
      dataSource,
    },
  });
}

async function run(pod: string, claimName: string, script: string): Promise<void> {
  const volumeMounts = [{ name: "data", mountPath: "/data" }];
  const main = { name: "main", command: ["sh", "-c", script], volumeMounts };
  await cluster.run(pod, [main], {
    restartPolicy: "Never",
    volumes: [{ name: "data", persistentVolumeClaim: { claimName } }],
  });
  await cluster.until(pod, ({ status }) => expect(status?.phase).toBe("Succeeded"));
}

const waitUntilBound = (name: string) =>
  eventually(async () => {
    const { status } = await cluster.client.get(CLAIMS, { namespace: "default", name });
    expect(status?.phase).toBe("Bound");
  });

const OF_SNAPSHOT = { apiGroup: VOLUME_SNAPSHOTS.group, kind: "VolumeSnapshot", name: "snap" };

it("a claim from a snapshot waits until the snapshot is ready, and gets its data", async () => {
  await createClaim("data");
  await run("writer", "data", "echo first > data/file");
  driver.isQuick = false;
  await cluster.client.create(VOLUME_SNAPSHOTS, {
    metadata: SNAP,
    spec: { source: { persistentVolumeClaimName: "data" }, volumeSnapshotClassName: "disks" },
  });
  await createClaim("copy", OF_SNAPSHOT);
  await eventually(async () =>
    expect(await cluster.events("copy")).toContain(
      'ProvisioningFailed: failed to provision volume with StorageClass "disks": error getting handle for DataSource Type VolumeSnapshot by Name snap: snapshot snap is not Ready',
    ),
  );
  await eventually(() => expect(driver.calls.join()).toContain("snapshot pvc-"));
  driver.isQuick = true;
  await run("changer", "data", "echo second > data/file");
  await waitUntilBound("copy");
  await run("reader", "copy", "cat data/file");
  expect(await cluster.log("reader", "main")).toBe("first\n");
  const { status } = await cluster.client.get(VOLUME_SNAPSHOTS, SNAP);
  expect(status).toMatchObject({
    readyToUse: true,
    restoreSize: "1Gi",
    creationTime: "2026-01-01T00:00:00Z",
  });
});

it("a cloned claim gets the source claim's data", async () => {
  await createClaim("clone", { kind: "PersistentVolumeClaim", name: "data" });
  await waitUntilBound("clone");
  await run("cloned", "clone", "cat data/file");
  expect(await cluster.log("cloned", "main")).toBe("second\n");
});

it("an expanded claim gets its new size when a pod mounts it again", async () => {
  const key = { namespace: "default", name: "clone" };
  const spec = { resources: { requests: { storage: "2Gi" } } };
  const { spec: before } = await cluster.client.patch(CLAIMS, key, { spec }, { type: "merge" });
  const volume = before?.volumeName ?? "";
  await eventually(async () => {
    const { status } = await cluster.client.get(CLAIMS, key);
    expect(status?.conditions?.map(({ type }) => type)).toContain("FileSystemResizePending");
  });
  expect(driver.calls).toContain(`enlarge ${volume} to ${2 * 1024 ** 3}`);
  await run("larger", "clone", "true");
  expect(driver.calls).toContain(`expand ${volume} to ${2 * 1024 ** 3}`);
  const { status } = await cluster.client.get(CLAIMS, key);
  expect(status).toMatchObject({ capacity: { storage: "2Gi" }, conditions: [{ type: "Unused" }] });
});

it("reports the driver's error when a snapshot fails", async () => {
  driver.error = "the storage is full";
  const name = "late";
  await cluster.client.create(VOLUME_SNAPSHOTS, {
    metadata: { namespace: "default", name },
    spec: { source: { persistentVolumeClaimName: "data" }, volumeSnapshotClassName: "disks" },
  });
  await eventually(async () => {
    const { status } = await cluster.client.get(VOLUME_SNAPSHOTS, { namespace: "default", name });
    expect(status?.error?.message).toMatch(
      /^Failed to create snapshot: failed to take snapshot of the volume pvc-.*: "rpc error: code = Internal desc = the storage is full"$/,
    );
  });
  driver.error = "";
});

it("data is deleted together with its snapshots and claims", async () => {
  const { client } = cluster;
  const attached = driver.calls.filter((call) => call.startsWith("attach "));
  expect(attached.length).toBeGreaterThan(0);
  for (const name of ["snap", "late"])
    await client.delete(VOLUME_SNAPSHOTS, { namespace: "default", name });
  await eventually(async () =>
    expect((await client.list(VOLUME_SNAPSHOT_CONTENTS)).items).toEqual([]),
  );
  for (const pod of ["writer", "changer", "reader", "cloned", "larger"])
    await cluster.remove(pod, 0);
  for (const name of ["data", "copy", "clone"])
    await client.delete(CLAIMS, { namespace: "default", name });
  await eventually(async () => expect((await client.list(VOLUMES)).items).toEqual([]));
  // Each volume was detached from its node before it was deleted.
  const detached = driver.calls.filter((call) => call.startsWith("detach "));
  const expected = attached.map((call) =>
    call.replace("attach", "detach").replace(" to ", " from "),
  );
  expect(new Set(detached)).toEqual(new Set(expected));
  expect((await client.list(VOLUME_ATTACHMENTS)).items).toEqual([]);
  const folder = join(driver.folderOf("x"), "..");
  expect(existsSync(folder) ? readdirSync(folder) : []).toEqual([]);
});
