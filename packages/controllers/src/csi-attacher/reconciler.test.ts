import {
  CSI_NODES,
  PERSISTENT_VOLUMES as VOLUMES,
  SECRETS,
  VOLUME_ATTACHMENTS as ATTACHMENTS,
} from "@sagong/api";
import { ControllerCapability, ControllerService } from "@sagong/api/gen/grpc/csi";
import { type ControllerCluster, openControllerCluster } from "@sagong/fixtures/controller-cluster";
import { afterEach, beforeEach, expect, it } from "vitest";
import { DriverError, type StorageDrivers } from "../csi-drivers/storage-drivers.ts";
import { registerSidecarlessDriver } from "../testing/lone-driver.ts";
import { CsiAttacher } from "./reconciler.ts";

const DRIVER = "disks.example.com";
const NAME = { name: "a" };
const MERGE = { type: "merge" } as const;

let failure: string;
let capabilities: readonly number[];
let asked: { readonly method: string; readonly request: unknown }[];
const calls: StorageDrivers = {
  call: async (_place, { path }, request) => {
    if (path === ControllerService.methods.controllerGetCapabilities.path)
      return { capabilities: capabilities.map((type) => ({ rpc: { type } })) } as never;
    asked.push({ method: path.split("/").at(-1) ?? "", request });
    if (failure !== "") throw new DriverError(failure);
    return { publishContext: [{ key: "device", value: "/dev/xvdb" }] } as never;
  },
};

let cluster: ControllerCluster;
beforeEach(async () => {
  [failure, asked, capabilities] = ["", [], [ControllerCapability.PUBLISH_UNPUBLISH_VOLUME]];
  cluster = await openControllerCluster({
    controllers: (context) => [new CsiAttacher(context, calls)],
  });
  const { client } = cluster;
  await registerSidecarlessDriver(client, DRIVER, ["n", "other"]);
  const secret = { name: "keys", namespace: "default" };
  await client.create(SECRETS, { metadata: secret, stringData: { key: "k" } });
  await client.create(VOLUMES, {
    metadata: { name: "v" },
    spec: {
      accessModes: ["ReadWriteOnce"],
      capacity: { storage: "1Gi" },
      csi: { driver: DRIVER, volumeHandle: "h", controllerPublishSecretRef: secret },
    },
  });
});
afterEach(() => cluster.close());

async function attach(): Promise<void> {
  const spec = { attacher: DRIVER, nodeName: "n", source: { persistentVolumeName: "v" } };
  await cluster.client.create(ATTACHMENTS, { metadata: NAME, spec });
  await cluster.elapse(1_000);
}
const statusOf = async () => (await cluster.client.get(ATTACHMENTS, NAME)).status;
const listAttachments = async () => (await cluster.client.list(ATTACHMENTS)).items;

it("attaches a volume, and detaches it even after the node and the volume are deleted", async () => {
  const { client } = cluster;
  await attach();
  expect(await statusOf()).toEqual({ attached: true, attachmentMetadata: { device: "/dev/xvdb" } });
  const ids = { volumeId: "h", nodeId: "id-of-n" };
  const secrets = [{ key: "key", value: "k" }];
  expect(asked).toMatchObject([
    { method: "ControllerPublishVolume", request: { ...ids, secrets, readonly: false } },
  ]);
  await client.delete(CSI_NODES, { name: "n" });
  await client.patch(VOLUMES, { name: "v" }, { metadata: { finalizers: [] } }, MERGE);
  await client.delete(VOLUMES, { name: "v" });
  await client.delete(ATTACHMENTS, NAME);
  await cluster.elapse(1_000);
  expect(asked.slice(1)).toMatchObject([{ method: "ControllerUnpublishVolume", request: ids }]);
  expect(await listAttachments()).toEqual([]);
});

it("reports the driver's error, and retries after a delay", async () => {
  failure = "the storage is away";
  await attach();
  expect(await statusOf()).toMatchObject({ attached: false, attachError: { message: failure } });
  expect(asked).toHaveLength(1);
  failure = "";
  await cluster.elapse(15_000);
  expect(await statusOf()).toEqual({ attached: true, attachmentMetadata: { device: "/dev/xvdb" } });
  failure = "the storage is away again";
  await cluster.client.delete(ATTACHMENTS, NAME);
  await cluster.elapse(1_000);
  expect(await statusOf()).toMatchObject({ detachError: { message: failure } });
  failure = "";
  await cluster.elapse(15_000);
  expect(await listAttachments()).toEqual([]);
});

it("does not call a driver whose volumes need no attachment", async () => {
  capabilities = [];
  await attach();
  expect(await statusOf()).toEqual({ attached: true });
  await cluster.client.delete(ATTACHMENTS, NAME);
  await cluster.elapse(1_000);
  expect([await listAttachments(), asked]).toEqual([[], []]);
});
