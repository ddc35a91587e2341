import {
  CSI_NODES,
  EVENTS,
  NODES,
  PERSISTENT_VOLUME_CLAIMS as CLAIMS,
  PERSISTENT_VOLUMES as VOLUMES,
  STORAGE_CLASSES,
} from "@sagong/api";
import {
  ControllerCapability,
  ControllerService,
  type CreateVolumeRequest,
  type Volume,
} from "@sagong/api/gen/grpc/csi";
import { NODES_WITHOUT_ROOM, SELECTED_NODE } from "@sagong/api/types";
import { type ControllerCluster, openControllerCluster } from "@sagong/fixtures/controller-cluster";
import { StatusCode } from "@sagong/rpc";
import { afterEach, beforeEach, expect, it } from "vitest";
import { DriverError, type StorageDrivers } from "../csi-drivers/storage-drivers.ts";
import { registerSidecarlessDriver } from "../testing/lone-driver.ts";
import { CLONE_PROTECTION, CsiProvisioner } from "./reconciler.ts";

const { CREATE_DELETE_VOLUME, CLONE_VOLUME } = ControllerCapability;
const DRIVER = "disks.example.com";
const DATA = { namespace: "default", name: "data" };

/** Error that the driver returns for CreateVolume. Undefined: the driver creates the volume. */
let failure: StatusCode | undefined;
/** Fields of a created volume that differ from the request. */
let answer: Partial<Volume>;
let asked: string[];
const calls: StorageDrivers = {
  call: async (_place, method, request) => {
    const { createVolume, deleteVolume, controllerGetCapabilities } = ControllerService.methods;
    if (method.path === controllerGetCapabilities.path)
      return {
        capabilities: [CREATE_DELETE_VOLUME, CLONE_VOLUME].map((type) => ({ rpc: { type } })),
      } as never;
    if (method.path === deleteVolume.path) {
      asked.push("delete");
      return {} as never;
    }
    expect(method.path).toBe(createVolume.path);
    const { name, volumeContentSource: contentSource } = request as CreateVolumeRequest;
    asked.push(name);
    if (failure !== undefined) throw new DriverError("no", failure);
    const volume = { volumeId: "h", capacityBytes: 0, volumeContext: [], accessibleTopology: [] };
    return { volume: { ...volume, contentSource, ...answer } } as never;
  },
};

let cluster: ControllerCluster;
beforeEach(async () => {
  [asked, answer, failure] = [[], {}, undefined];
  cluster = await openControllerCluster({
    controllers: (context, events) => [new CsiProvisioner(context, events, calls)],
  });
  const { client } = cluster;
  await registerSidecarlessDriver(client, DRIVER, ["n"]);
  await client.create(STORAGE_CLASSES, { metadata: { name: "disks" }, provisioner: DRIVER });
});
afterEach(() => cluster.close());

/** Creates a claim and returns the name of its volume. */
async function claim(
  name: string = DATA.name,
  more: object = {},
  storageClassName = "disks",
): Promise<string> {
  const annotations = { "volume.kubernetes.io/storage-provisioner": DRIVER };
  const { metadata } = await cluster.client.create(CLAIMS, {
    metadata: { ...DATA, name, annotations },
    spec: {
      ...more,
      accessModes: ["ReadWriteOnce"],
      storageClassName,
      resources: { requests: { storage: "1Gi" } },
    },
  });
  await cluster.elapse(1_000);
  return `pvc-${metadata.uid}`;
}

async function forceDeleteClaim(): Promise<void> {
  await cluster.client.patch(CLAIMS, DATA, { metadata: { finalizers: [] } }, { type: "merge" });
  await cluster.client.delete(CLAIMS, DATA).catch(() => {}); // The claim may already be gone.
}

const listVolumeNames = async () =>
  (await cluster.client.list(VOLUMES)).items.map(({ metadata }) => metadata.name);

it("retries provisioning for a deleted claim until the driver gives a final result", async () => {
  failure = StatusCode.deadlineExceeded;
  const first = await claim();
  await forceDeleteClaim();
  const second = await claim();
  expect(new Set(asked)).toEqual(new Set([first]));
  failure = undefined;
  await cluster.elapse(15_000);
  expect(new Set(await listVolumeNames())).toEqual(new Set([first, second]));
});

it("stops retrying for a deleted claim after a final error from the driver", async () => {
  failure = StatusCode.invalidArgument;
  const first = await claim();
  expect(asked).toContain(first);
  await forceDeleteClaim();
  await cluster.elapse(1_000);
  [failure, asked] = [undefined, []];
  await cluster.elapse(15_000);
  expect([asked, await listVolumeNames()]).toEqual([[], []]);
});

/** Binds the claim, which is normally the volume controller's task. */
async function bind(name: string, volumeName: string): Promise<void> {
  const { client } = cluster;
  const key = { ...DATA, name };
  await client.patch(CLAIMS, key, { spec: { volumeName } }, { type: "merge" });
  const status = { phase: "Bound" };
  await client.patch(CLAIMS, key, { status }, { type: "merge", subresource: "status" });
}

it.each<[string, Partial<Volume>]>([
  ["created volume capacity 1000 less than requested capacity 1073741824", { capacityBytes: 1000 }],
  ["volume content source missing", { contentSource: undefined }],
])("deletes a volume that does not match the request: %s", async (why, wrong) => {
  await bind("data", await claim());
  answer = wrong;
  const copy = await claim("copy", { dataSource: { kind: "PersistentVolumeClaim", name: "data" } });
  expect(asked.slice(-2)).toEqual([copy, "delete"]);
  expect(await listVolumeNames()).not.toContain(copy);
  const { items } = await cluster.client.list(EVENTS);
  expect(items.map(({ message }) => message)).toContain(
    `failed to provision volume with StorageClass "disks": ${why}`,
  );
  answer = {};
  await cluster.elapse(15_000);
  expect(await listVolumeNames()).toContain(copy);
});

it("reschedules a claim if the driver has no capacity on the selected node", async () => {
  const { client } = cluster;
  const labels = { metadata: { labels: { zone: "a" } } };
  await client.patch(NODES, { name: "n" }, labels, { type: "merge" });
  const drivers = [{ name: DRIVER, nodeID: "id-of-n", topologyKeys: ["zone"] }];
  await client.delete(CSI_NODES, { name: "n" });
  await client.create(CSI_NODES, { metadata: { name: "n" }, spec: { drivers } });
  const late = { metadata: { name: "late" }, provisioner: DRIVER };
  await client.create(STORAGE_CLASSES, { ...late, volumeBindingMode: "WaitForFirstConsumer" });
  failure = StatusCode.resourceExhausted;
  const name = await claim("data", {}, "late");
  expect(asked).toEqual([]);
  const select = { metadata: { annotations: { [SELECTED_NODE]: "n" } } };
  await client.patch(CLAIMS, DATA, select, { type: "merge" });
  await cluster.elapse(15_000);
  expect(asked).toEqual([name]);
  const annotations = async () => (await client.get(CLAIMS, DATA)).metadata.annotations;
  expect(await annotations()).toMatchObject({ [NODES_WITHOUT_ROOM]: "n" });
  expect(await annotations()).not.toHaveProperty([SELECTED_NODE]);
  await cluster.elapse(60_000);
  expect(await annotations()).not.toHaveProperty([NODES_WITHOUT_ROOM]);
});

it("protects the source claim of a clone until the driver has copied it", async () => {
  await bind("data", await claim());
  failure = StatusCode.deadlineExceeded;
  const copy = await claim("copy", { dataSource: { kind: "PersistentVolumeClaim", name: "data" } });
  expect(asked).toContain(copy);
  // Removes the finalizer of the volume controller, because no pod uses the claim.
  const patch = { metadata: { finalizers: [CLONE_PROTECTION] } };
  expect((await cluster.client.get(CLAIMS, DATA)).metadata.finalizers).toContain(CLONE_PROTECTION);
  await cluster.client.delete(CLAIMS, DATA);
  await cluster.client.patch(CLAIMS, DATA, patch, { type: "merge" });
  // The driver may still be copying even after the clone's claim was deleted.
  const free = { metadata: { finalizers: [] } };
  await cluster.client.patch(CLAIMS, { ...DATA, name: "copy" }, free, { type: "merge" });
  await cluster.client.delete(CLAIMS, { ...DATA, name: "copy" });
  await cluster.elapse(15_000);
  expect((await cluster.client.list(CLAIMS)).items).toHaveLength(1);
  failure = undefined;
  await cluster.elapse(15_000);
  expect(await listVolumeNames()).toContain(copy);
  expect((await cluster.client.list(CLAIMS)).items).toEqual([]);
});

it("protects the source claim of a clone until the clone is bound", async () => {
  await bind("data", await claim());
  const copy = await claim("copy", { dataSource: { kind: "PersistentVolumeClaim", name: "data" } });
  const patch = { metadata: { finalizers: [CLONE_PROTECTION] } };
  await cluster.client.delete(CLAIMS, DATA);
  await cluster.client.patch(CLAIMS, DATA, patch, { type: "merge" });
  await cluster.elapse(1_000);
  expect((await cluster.client.list(CLAIMS)).items).toHaveLength(2);
  await bind("copy", copy);
  await cluster.elapse(1_000);
  expect((await cluster.client.list(CLAIMS)).items.map(({ metadata }) => metadata.name)).toEqual([
    "copy",
  ]);
});
