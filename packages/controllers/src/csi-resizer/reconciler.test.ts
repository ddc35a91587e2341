import {
  PERSISTENT_VOLUME_CLAIMS as CLAIMS,
  PERSISTENT_VOLUMES as VOLUMES,
  STORAGE_CLASSES,
} from "@sagong/api";
import {
  ControllerCapability,
  type ControllerExpandVolumeRequest,
  ControllerService,
} from "@sagong/api/gen/grpc/csi";
import { type ControllerCluster, openControllerCluster } from "@sagong/fixtures/controller-cluster";
import { afterEach, beforeEach, expect, it } from "vitest";
import { DriverError, type StorageDrivers } from "../csi-drivers/storage-drivers.ts";
import { registerSidecarlessDriver } from "../testing/lone-driver.ts";
import { CsiResizer } from "./reconciler.ts";

const DRIVER = "disks.example.com";
const DATA = { namespace: "default", name: "data" };
const MERGE = { type: "merge" } as const;
const STATUS = { type: "merge", subresource: "status" } as const;
const GIB = 1024 ** 3;

let failure: string;
let asked: number[];
const calls: StorageDrivers = {
  call: async (_place, { path }, request) => {
    const type = ControllerCapability.CONTROLLER_EXPAND_VOLUME;
    if (path === ControllerService.methods.controllerGetCapabilities.path)
      return { capabilities: [{ rpc: { type } }] } as never;
    asked.push((request as ControllerExpandVolumeRequest).capacityRange?.requiredBytes ?? 0);
    if (failure !== "") throw new DriverError(failure);
    // This driver only has volumes of 4 GiB.
    return { capacityBytes: 4 * GIB, nodeExpansionRequired: false } as never;
  },
};

let cluster: ControllerCluster;
beforeEach(async () => {
  [failure, asked] = ["", []];
  cluster = await openControllerCluster({
    controllers: (context, events) => [new CsiResizer(context, events, calls)],
  });
  const { client } = cluster;
  await registerSidecarlessDriver(client, DRIVER, ["n"]);
  const capacity = { storage: "1Gi" };
  const accessModes = ["ReadWriteOnce"];
  const csi = { driver: DRIVER, volumeHandle: "h" };
  await client.create(VOLUMES, { metadata: { name: "v" }, spec: { accessModes, capacity, csi } });
  const resources = { requests: capacity };
  const disks = { metadata: { name: "disks" }, provisioner: DRIVER, allowVolumeExpansion: true };
  await client.create(STORAGE_CLASSES, disks);
  const storageClassName = "disks";
  await client.create(CLAIMS, {
    metadata: DATA,
    spec: { accessModes, resources, storageClassName, volumeName: "v" },
  });
  await client.patch(CLAIMS, DATA, { status: { phase: "Bound", capacity } }, STATUS);
  await cluster.elapse(1_000);
});
afterEach(() => cluster.close());

const readCapacities = async () => [
  (await cluster.client.get(VOLUMES, { name: "v" })).spec?.capacity?.["storage"],
  (await cluster.client.get(CLAIMS, DATA)).status?.capacity?.["storage"],
];

it("expands a volume through the driver, and updates volume and claim capacity", async () => {
  expect(asked).toEqual([]);
  failure = "the storage is full";
  const spec = { resources: { requests: { storage: "3Gi" } } };
  await cluster.client.patch(CLAIMS, DATA, { spec }, MERGE);
  await cluster.elapse(1_000);
  expect([asked, await readCapacities()]).toEqual([[3 * GIB], ["1Gi", "1Gi"]]);
  failure = "";
  await cluster.elapse(15_000);
  expect([asked, await readCapacities()]).toEqual([
    [3 * GIB, 3 * GIB],
    ["4Gi", "4Gi"],
  ]);
});
