import {
  CSI_DRIVERS,
  NODES,
  PERSISTENT_VOLUME_CLAIMS as CLAIMS,
  PERSISTENT_VOLUMES as VOLUMES,
  PODS,
  VOLUME_ATTACHMENTS as ATTACHMENTS,
} from "@sagong/api";
import type { Pod } from "@sagong/api/gen/core-v1";
import { uniqueVolumeName } from "@sagong/client/controller";
import { type ControllerCluster, openControllerCluster } from "@sagong/fixtures/controller-cluster";
import { afterEach, beforeEach, describe, expect, it } from "vitest";
import { AttachDetachController } from "./reconciler.ts";

const DRIVER = "disks.example.com";
const UNIQUE = uniqueVolumeName({ driver: DRIVER, handle: "h" });

let cluster: ControllerCluster;
beforeEach(async () => {
  cluster = await openControllerCluster({
    controllers: (context, events) => [new AttachDetachController(context, events)],
  });
  for (const name of ["n1", "n2"]) await cluster.client.create(NODES, { metadata: { name } });
  const accessModes = ["ReadWriteOnce"];
  await cluster.client.create(CLAIMS, {
    metadata: { namespace: "default", name: "data" },
    spec: { accessModes, volumeName: "v", resources: { requests: { storage: "1Gi" } } },
  });
  await cluster.client.create(VOLUMES, {
    metadata: { name: "v" },
    spec: {
      accessModes,
      capacity: { storage: "1Gi" },
      claimRef: { namespace: "default", name: "data" },
      csi: { driver: DRIVER, volumeHandle: "h" },
    },
  });
});
afterEach(() => cluster.close());

async function createPodOnNode(name: string, nodeName: string): Promise<Pod> {
  const volumes = [{ name: "data", persistentVolumeClaim: { claimName: "data" } }];
  const spec = { nodeName, containers: [{ name: "c", image: "i" }], volumes };
  const pod = await cluster.client.create(PODS, { metadata: { namespace: "default", name }, spec });
  await cluster.elapse(100);
  return pod;
}

async function endPod(name: string): Promise<void> {
  const key = { namespace: "default", name };
  await cluster.client.delete(PODS, key, { gracePeriodSeconds: 0 });
  await cluster.elapse(100);
}

async function setVolumesInUse(name: string, volumesInUse: readonly string[]): Promise<void> {
  const options = { type: "merge", subresource: "status" } as const;
  await cluster.client.patch(NODES, { name }, { status: { volumesInUse } }, options);
  await cluster.elapse(100);
}

const listAttachedNodes = async (): Promise<readonly string[]> =>
  (await cluster.client.list(ATTACHMENTS)).items.map(({ spec }) => spec.nodeName);

describe("AttachDetachController", () => {
  it("attaches a volume to its pod's node, and never to a second node while it is mounted", async () => {
    await createPodOnNode("one", "n1");
    const [attachment] = (await cluster.client.list(ATTACHMENTS)).items;
    expect(attachment?.spec).toEqual({
      attacher: DRIVER,
      nodeName: "n1",
      source: { persistentVolumeName: "v" },
    });
    const status = { attached: true };
    const options = { type: "merge", subresource: "status" } as const;
    const { name = "" } = attachment?.metadata ?? {};
    await cluster.client.patch(ATTACHMENTS, { name }, { status }, options);
    await setVolumesInUse("n1", [UNIQUE]);
    const node = await cluster.client.get(NODES, { name: "n1" });
    expect(node.status?.volumesAttached).toEqual([{ name: UNIQUE, devicePath: "" }]);
    await createPodOnNode("two", "n2");
    await endPod("one");
    expect(await listAttachedNodes()).toEqual(["n1"]);
    await setVolumesInUse("n1", []);
    expect(await listAttachedNodes()).toEqual(["n2"]);
    await endPod("two");
    expect(await listAttachedNodes()).toEqual([]);
    const events = await cluster.events();
    expect(events).toContain(
      'SuccessfulAttachVolume: AttachVolume.Attach succeeded for volume "v" ',
    );
    expect(events.some((one) => one.startsWith("FailedAttachVolume: Multi-Attach error"))).toBe(
      true,
    );
  });

  it("does not attach volumes of a driver that needs no attachment", async () => {
    const spec = { attachRequired: false };
    await cluster.client.create(CSI_DRIVERS, { metadata: { name: DRIVER }, spec });
    await cluster.elapse(100);
    await createPodOnNode("one", "n1");
    expect(await listAttachedNodes()).toEqual([]);
  });
});
