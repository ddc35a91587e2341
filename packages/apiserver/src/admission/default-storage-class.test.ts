import { PERSISTENT_VOLUME_CLAIMS, STORAGE_CLASSES } from "@sagong/api";
import { VirtualClock } from "@sagong/base";
import { openMemoryCluster, settle, advanceUntilSettled } from "@sagong/insight/fork";
import { expect, it } from "vitest";

it("a claim gets the default class if it names neither a class nor a volume", async () => {
  const clock = new VirtualClock();
  const cluster = await advanceUntilSettled(clock, openMemoryCluster({ clock }));
  const { client } = cluster;
  const annotations = { "storageclass.kubernetes.io/is-default-class": "true" };
  const metadata = { name: "standard", annotations };
  await client.create(STORAGE_CLASSES, { metadata, provisioner: "example.com/none" });
  await settle(); // Waits until the server's cache contains it.
  const classOf = async (name: string, more: object): Promise<string | undefined> => {
    const resources = { requests: { storage: "1Gi" } };
    const claim = {
      metadata: { namespace: "default", name },
      spec: { accessModes: ["ReadWriteOnce"], resources, ...more },
    };
    return (await client.create(PERSISTENT_VOLUME_CLAIMS, claim)).spec?.storageClassName;
  };
  expect(await classOf("a", {})).toBe("standard");
  expect(await classOf("b", { storageClassName: "" })).toBe("");
  expect(await classOf("c", { storageClassName: "gold" })).toBe("gold");
  expect(await classOf("d", { volumeName: "v" })).toBeUndefined();
  await cluster.close();
});
