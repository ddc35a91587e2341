import { BACKUP, savedIdleClaim } from "@sagong/addons/annotations";
import { controllerAddOns } from "@sagong/addons/controllers";
import {
  PERSISTENT_VOLUME_CLAIMS as CLAIMS,
  PERSISTENT_VOLUMES as VOLUMES,
  PODS,
  STORAGE_CLASSES,
} from "@sagong/api";
import type { PersistentVolume, PersistentVolumeClaim } from "@sagong/api/gen/core-v1";
import { localVolume } from "@sagong/api/types";
import { type ControllerCluster, openControllerCluster } from "@sagong/fixtures/controller-cluster";
import { afterEach, beforeEach, describe, expect, it } from "vitest";
import { PersistentVolumeController } from "./reconciler.ts";

let cluster: ControllerCluster;
beforeEach(async () => {
  cluster = await openControllerCluster({
    controllers: (context, events) => [
      new PersistentVolumeController(context, events),
      ...(controllerAddOns().immediate?.(context) ?? []),
    ],
  });
});
afterEach(() => cluster.close());

const keyOf = (name: string) => ({ namespace: "default", name });
const claim = (name: string): Promise<PersistentVolumeClaim> =>
  cluster.client.create(CLAIMS, {
    metadata: keyOf(name),
    spec: { accessModes: ["ReadWriteOnce"], resources: { requests: { storage: "1Gi" } } },
  });
const volume = (name: string): Promise<PersistentVolume> =>
  cluster.client.create(VOLUMES, {
    metadata: { name },
    spec: {
      accessModes: ["ReadWriteOnce"],
      capacity: { storage: "2Gi" },
      hostPath: { path: "/x" },
    },
  });
const listPhases = async (): Promise<readonly unknown[]> => {
  const [claims, volumes] = [await cluster.client.list(CLAIMS), await cluster.client.list(VOLUMES)];
  const all = [...claims.items, ...volumes.items];
  return all.map(({ metadata, status }) => `${metadata.name} ${status?.phase}`);
};

describe("PersistentVolumeController", () => {
  it("binds a volume to only one of two claims, and binds the next volume to the second claim", async () => {
    await Promise.all([claim("a"), claim("b")]);
    await cluster.elapse(100);
    await volume("v1");
    await cluster.elapse(100);
    expect((await listPhases()).filter((one) => String(one).endsWith("Bound"))).toHaveLength(2);
    await volume("v2");
    await cluster.elapse(2_000);
    expect(await listPhases()).toEqual(["a Bound", "b Bound", "v1 Bound", "v2 Bound"]);
    const { spec, status } = await cluster.client.get(CLAIMS, keyOf("a"));
    expect(status?.capacity).toEqual({ storage: "2Gi" });
    const taken = await cluster.client.get(VOLUMES, { name: spec?.volumeName ?? "" });
    expect(taken.spec?.claimRef).toMatchObject({ name: "a", namespace: "default" });
  });

  it("keeps a claim's backups after its pod, until a workload uses it without them", async () => {
    const place = { name: "pvc-a", path: "/x", nodeName: "one", reclaimPolicy: "Delete" };
    await cluster.client.create(VOLUMES, localVolume({ ...place, claim: await claim("a") }));
    const volumes = [{ name: "data", persistentVolumeClaim: { claimName: "a" } }];
    const spec = { containers: [{ name: "c", image: "i" }], volumes };
    const secretAfterPod = async (metadata: object) => {
      await cluster.client.create(PODS, { metadata: { ...keyOf("p"), ...metadata }, spec });
      await cluster.elapse(100);
      await cluster.client.delete(PODS, keyOf("p"), { gracePeriodSeconds: 0 });
      await cluster.elapse(100);
      return savedIdleClaim(await cluster.client.get(CLAIMS, keyOf("a")))?.secretName;
    };
    expect(await secretAfterPod({ annotations: { [BACKUP]: "keys" } })).toBe("keys");
    expect(await secretAfterPod({})).toBe("keys");
    const ownerReferences = [{ apiVersion: "apps/v1", kind: "ReplicaSet", name: "a", uid: "1" }];
    expect(await secretAfterPod({ ownerReferences })).toBeUndefined();
  });

  it("reports whether an unfinished pod names a bound claim", async () => {
    const readConditions = async () => {
      await cluster.elapse(100);
      const { status } = await cluster.client.get(CLAIMS, keyOf("a"));
      return status?.conditions?.map((one) => `${one.type}=${one.status}`);
    };
    await claim("a");
    expect(await readConditions()).toBeUndefined();
    await volume("v");
    expect(await readConditions()).toEqual(["Unused=True"]);
    const volumes = [{ name: "data", persistentVolumeClaim: { claimName: "a" } }];
    const spec = { containers: [{ name: "c", image: "i" }], volumes };
    const pod = await cluster.client.create(PODS, { metadata: keyOf("p"), spec });
    expect(await readConditions()).toEqual(["Unused=False"]);
    await cluster.client.update(
      PODS,
      { ...pod, status: { ...pod.status, phase: "Failed" } },
      { subresource: "status" },
    );
    expect(await readConditions()).toEqual(["Unused=True"]);
  });

  it("keeps a terminating claim until its pod is gone, and then releases the volume", async () => {
    await Promise.all([claim("a"), volume("v")]);
    const volumes = [{ name: "data", persistentVolumeClaim: { claimName: "a" } }];
    const containers = [{ name: "c", image: "i" }];
    const spec = { nodeName: "n", containers, volumes };
    await cluster.client.create(PODS, { metadata: keyOf("p"), spec });
    await cluster.elapse(100);
    await cluster.client.delete(CLAIMS, keyOf("a"));
    await cluster.client.delete(VOLUMES, { name: "v" });
    await cluster.elapse(100);
    expect(await listPhases()).toEqual(["a Bound", "v Bound"]);
    await cluster.client.delete(PODS, keyOf("p"), { gracePeriodSeconds: 0 });
    await cluster.elapse(100);
    expect(await listPhases()).toEqual([]);
  });

  it("assigns the default class to claims without a class, even if the default is created later", async () => {
    await claim("a");
    await cluster.elapse(100);
    const annotations = { "storageclass.kubernetes.io/is-default-class": "true" };
    const metadata = { name: "standard", annotations };
    await cluster.client.create(STORAGE_CLASSES, { metadata, provisioner: "example.com/none" });
    await cluster.elapse(100);
    const { spec } = await cluster.client.get(CLAIMS, keyOf("a"));
    expect(spec?.storageClassName).toBe("standard");
  });

  it("expands local claims, and leaves other claims to an external resizer", async () => {
    const storageClass = { allowVolumeExpansion: true, provisioner: "sagong.dev/local" };
    await cluster.client.create(STORAGE_CLASSES, { metadata: { name: "local" }, ...storageClass });
    const annotations = { "pv.kubernetes.io/provisioned-by": "sagong.dev/local" };
    for (const name of ["ours", "theirs"]) {
      const { spec } = { spec: { storageClassName: "local", volumeName: name } };
      const resources = { requests: { storage: "2Gi" } };
      const accessModes = ["ReadWriteOnce"];
      await cluster.client.create(CLAIMS, {
        metadata: keyOf(name),
        spec: { ...spec, resources, accessModes },
      });
      await cluster.client.create(VOLUMES, {
        metadata: { name, ...(name === "ours" ? { annotations } : {}) },
        spec: {
          accessModes,
          storageClassName: "local",
          capacity: { storage: "2Gi" },
          hostPath: { path: "/x" },
        },
      });
    }
    await cluster.elapse(100);
    const spec = { resources: { requests: { storage: "5Gi" } } };
    for (const name of ["ours", "theirs"])
      await cluster.client.patch(CLAIMS, keyOf(name), { spec }, { type: "merge" });
    await cluster.elapse(100);
    const sizes = async (name: string) => [
      (await cluster.client.get(CLAIMS, keyOf(name))).status?.capacity?.["storage"],
      (await cluster.client.get(VOLUMES, { name })).spec?.capacity?.["storage"],
    ];
    expect(await sizes("ours")).toEqual(["5Gi", "5Gi"]);
    expect(await sizes("theirs")).toEqual(["2Gi", "2Gi"]);
    const events = await cluster.events();
    expect(events).toContain("VolumeResizeSuccessful: Resize volume succeeded");
    expect(events.some((one) => one.startsWith("ExternalExpanding: Ignoring the PVC"))).toBe(true);
  });

  it("rejects the expansion of a claim if its class does not allow it", async () => {
    await Promise.all([claim("a"), volume("v")]);
    await cluster.elapse(100);
    const spec = { resources: { requests: { storage: "2Gi" } } };
    const grown = cluster.client.patch(CLAIMS, keyOf("a"), { spec }, { type: "merge" });
    await expect(grown).rejects.toThrow("only dynamically provisioned pvc can be resized");
  });
});
