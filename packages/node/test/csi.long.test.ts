import { existsSync, mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import {
  CSI_DRIVERS,
  CSI_NODES,
  NODES,
  PERSISTENT_VOLUME_CLAIMS as CLAIMS,
  PERSISTENT_VOLUMES as VOLUMES,
  SECRETS,
  VOLUME_ATTACHMENTS,
} from "@sagong/api";
import { attachmentName } from "@sagong/client/controller";
import {
  type AgentCluster,
  eventually,
  openAgentCluster,
  PROCESS_TEST_TIMEOUT_MS,
} from "@sagong/fixtures/agent-cluster";
import { afterAll, beforeAll, expect, it, vi } from "vitest";
import {
  attach,
  startStorageDriver,
  type StorageDriver,
} from "../src/agent/storage/csi/testing/storage-driver.ts";

vi.setConfig({ testTimeout: PROCESS_TEST_TIMEOUT_MS, hookTimeout: PROCESS_TEST_TIMEOUT_MS });

const DRIVER = "disks.example.com";
const NODE = { name: "node-1" };

let cluster: AgentCluster;
let driver: StorageDriver;
beforeAll(async () => {
  cluster = await openAgentCluster({ podCidr: "127.121.0.0/16" });
  driver = await startStorageDriver({ name: DRIVER, dataDir: cluster.dataDir });
});
afterAll(async () => {
  await cluster.close();
  await driver.stop();
});

/** Creates a claim that is bound to a volume of the driver. */
async function createBoundClaim(name: string, volumeMode = "Filesystem"): Promise<void> {
  const accessModes = ["ReadWriteOnce"];
  const claim = await cluster.client.create(CLAIMS, {
    metadata: { namespace: "default", name },
    spec: {
      accessModes,
      volumeMode,
      volumeName: name,
      resources: { requests: { storage: "1Gi" } },
    },
  });
  await cluster.client.create(VOLUMES, {
    metadata: { name },
    spec: {
      accessModes,
      volumeMode,
      capacity: { storage: "1Gi" },
      claimRef: { namespace: "default", name, uid: claim.metadata.uid },
      csi: {
        driver: DRIVER,
        volumeHandle: name,
        volumeAttributes: { kind: "fast" },
        nodePublishSecretRef: { namespace: "default", name: "disks" },
      },
    },
  });
  const status = { phase: "Bound", capacity: { storage: "1Gi" } };
  const options = { type: "merge", subresource: "status" } as const;
  await cluster.client.patch(CLAIMS, { namespace: "default", name }, { status }, options);
}

/** Attaches a volume, as the controller and the driver's own program do. */
async function attachToNode(volume: string): Promise<void> {
  const name = attachmentName({ driver: DRIVER, handle: volume }, NODE.name);
  const source = { persistentVolumeName: volume };
  const spec = { attacher: DRIVER, nodeName: NODE.name, source };
  await cluster.client.create(VOLUME_ATTACHMENTS, { metadata: { name }, spec });
  await attach(cluster.client, name);
}

async function run(pod: string, script: string, volume: object): Promise<void> {
  const volumeMounts = [{ name: "data", mountPath: "/data" }];
  const main = { name: "main", command: ["sh", "-c", script], volumeMounts };
  await cluster.run(pod, [main], {
    restartPolicy: "Never",
    volumes: [{ name: "data", ...volume }],
  });
}

const waitForSuccess = (pod: string) =>
  cluster.until(pod, ({ status }) => expect(status?.phase).toBe("Succeeded"));

it("publishes a registered driver to the cluster, and tells a rejected driver the reason", async () => {
  await eventually(() => expect(driver.status()?.pluginRegistered).toBe(true));
  const { spec } = await cluster.client.get(CSI_NODES, NODE);
  expect(spec.drivers).toEqual([
    {
      name: DRIVER,
      nodeID: "id-of-node",
      topologyKeys: [`topology.${DRIVER}/node`],
      allocatable: { count: 3 },
    },
  ]);
  const { metadata } = await cluster.client.get(NODES, NODE);
  expect(metadata.labels?.[`topology.${DRIVER}/node`]).toBe("here");
  const { dataDir } = cluster;
  const old = await startStorageDriver({ name: "old.example.com", dataDir, versions: ["0.3.0"] });
  await eventually(() => expect(old.status()?.error).toContain("expected a version 1.x"));
  await old.stop();
});

it("mounts a volume once it is attached, and unmounts it when the pod has finished", async () => {
  const data = { password: Buffer.from("s3cret").toString("base64") };
  await cluster.client.create(SECRETS, { metadata: { namespace: "default", name: "disks" }, data });
  await createBoundClaim("vol-1");
  await run("writer", "echo kept > data/file", { persistentVolumeClaim: { claimName: "vol-1" } });
  expect(driver.calls).toEqual([]);
  await attachToNode("vol-1");
  await waitForSuccess("writer");
  expect(readFileSync(join(driver.folderOf("vol-1"), "file"), "utf8")).toBe("kept\n");
  const [request] = driver.published;
  expect(request).toMatchObject({
    publishContext: [{ key: "device", value: "/dev/xvdb" }],
    secrets: [{ key: "password", value: "s3cret" }],
    volumeContext: [{ key: "kind", value: "fast" }],
    volumeCapability: { accessMode: { mode: 1 } },
  });
  await eventually(() =>
    expect(driver.calls).toEqual([
      "stage vol-1",
      "publish vol-1",
      "unpublish vol-1",
      "unstage vol-1",
    ]),
  );
  await eventually(async () => {
    const { status } = await cluster.client.get(NODES, NODE);
    expect(status?.volumesInUse ?? []).toEqual([]);
  });
  expect(existsSync(join(driver.folderOf("vol-1"), "file"))).toBe(true);
});

it("resizes the file system of an expanded disk", async () => {
  await createBoundClaim("vol-2");
  const spec = { capacity: { storage: "2Gi" } };
  await cluster.client.patch(VOLUMES, { name: "vol-2" }, { spec }, { type: "merge" });
  await attachToNode("vol-2");
  await run("larger", "true", { persistentVolumeClaim: { claimName: "vol-2" } });
  await waitForSuccess("larger");
  expect(driver.calls).toContain(`expand vol-2 to ${2 * 1024 ** 3}`);
  const claim = await cluster.client.get(CLAIMS, { namespace: "default", name: "vol-2" });
  expect(claim.status?.capacity).toEqual({ storage: "2Gi" });
  await eventually(async () =>
    expect(await cluster.events("vol-2")).toContain(
      'FileSystemResizeSuccessful: MountVolume.NodeExpandVolume succeeded for volume "vol-2"',
    ),
  );
  await eventually(() => expect(driver.calls.at(-1)).toBe("unstage vol-2"));
});

it("publishes an ephemeral volume with pod info, without attaching or staging it", async () => {
  const spec = { podInfoOnMount: true, volumeLifecycleModes: ["Ephemeral", "Persistent"] };
  await cluster.client.create(CSI_DRIVERS, { metadata: { name: DRIVER }, spec });
  driver.calls.length = 0;
  driver.error = "the storage is full";
  const volumeAttributes = { size: "1Gi" };
  await run("inline", "echo 1 > data/x; cat data/x", { csi: { driver: DRIVER, volumeAttributes } });
  await eventually(async () =>
    expect(await cluster.events("inline")).toContain(
      'FailedMount: MountVolume.SetUp failed for volume "data" : rpc error: code = Internal desc = the storage is full',
    ),
  );
  driver.error = "";
  await waitForSuccess("inline");
  const context = driver.published.at(-1)?.volumeContext ?? [];
  expect(context).toContainEqual({ key: "csi.storage.k8s.io/pod.name", value: "inline" });
  expect(context).toContainEqual({ key: "csi.storage.k8s.io/ephemeral", value: "true" });
  await eventually(() =>
    expect(driver.calls.map((call) => call.split(" ")[0])).toEqual(["publish", "unpublish"]),
  );
});

it("maps a Block volume to the container's device path", async () => {
  await createBoundClaim("raw", "Block");
  await attachToNode("raw");
  mkdirSync(driver.folderOf("raw"), { recursive: true });
  writeFileSync(join(driver.folderOf("raw"), "sector"), "first");
  const main = {
    name: "main",
    command: ["sh", "-c", "cat dev/xvdb/sector"],
    volumeDevices: [{ name: "data", devicePath: "/dev/xvdb" }],
  };
  const volumes = [{ name: "data", persistentVolumeClaim: { claimName: "raw" } }];
  await cluster.run("raw", [main], { restartPolicy: "Never", volumes });
  await waitForSuccess("raw");
  expect(await cluster.log("raw", "main")).toBe("first");
  const capability = driver.published.at(-1)?.volumeCapability;
  expect([capability?.block, capability?.mount]).toEqual([{}, undefined]);
});

it("unmounts volumes of a previous agent after a restart", async () => {
  driver.calls.length = 0;
  await run("long", "sleep 1000", { csi: { driver: DRIVER } });
  await cluster.until("long", ({ status }) => expect(status?.phase).toBe("Running"));
  await cluster.restart();
  await cluster.remove("long", 0);
  await cluster.waitUntilGone("long");
  await eventually(() => expect(driver.calls.at(-1)).toContain("unpublish"));
});

it("refuses an ephemeral volume if the driver's object allows only persistent ones", async () => {
  await cluster.client.delete(CSI_DRIVERS, { name: DRIVER });
  await cluster.client.create(CSI_DRIVERS, { metadata: { name: DRIVER }, spec: {} });
  await run("refused", "true", { csi: { driver: DRIVER } });
  await eventually(async () =>
    expect((await cluster.events("refused")).join()).toContain(
      `volume mode "Ephemeral" not supported by driver ${DRIVER} (only supports ["Persistent"])`,
    ),
  );
});
