import { keyOf, NODES, PODS } from "@sagong/api";
import type { Pod } from "@sagong/api/gen/core-v1";
import { type ControllerCluster, openControllerCluster } from "@sagong/fixtures/controller-cluster";
import { afterEach, beforeEach, describe, expect, it } from "vitest";
import { PodGarbageCollector } from "./reconciler.ts";

let cluster: ControllerCluster;
beforeEach(async () => {
  cluster = await openControllerCluster({
    before: async (client) => {
      for (const name of ["node-1", "node-2"]) await client.create(NODES, { metadata: { name } });
    },
    controllers: (context) => [new PodGarbageCollector(context)],
  });
});
afterEach(() => cluster.close());

async function runPod(name: string, nodeName: string, finalizers: string[] = []): Promise<Pod> {
  const pod = await cluster.client.create(PODS, {
    metadata: { namespace: "default", name, finalizers },
    spec: { nodeName, containers: [{ name: "c", image: "i" }] },
  });
  await cluster.markPodsReady([pod]);
  return pod;
}

const listPodNames = async (): Promise<(string | undefined)[]> =>
  (await cluster.pods()).map(({ metadata }) => metadata.name);

describe("PodGarbageCollector", () => {
  it("deletes the pods of a deleted node that does not register again", async () => {
    await runPod("orphan", "node-1");
    await runPod("kept", "node-2");
    await cluster.client.delete(NODES, { name: "node-1" });
    await cluster.elapse(39_000);
    expect(await listPodNames()).toEqual(["kept", "orphan"]);
    await cluster.elapse(25_000);
    expect(await listPodNames()).toEqual(["kept"]);
  });

  it("marks a pod of a deleted node as failed, with the reason", async () => {
    const held = await runPod("held", "node-1", ["example.com/tracking"]);
    await cluster.client.delete(NODES, { name: "node-1" });
    await cluster.elapse(65_000);
    const { metadata, status } = await cluster.client.get(PODS, keyOf(held));
    expect(metadata.deletionTimestamp).toBeDefined();
    expect(status?.phase).toBe("Failed");
    expect(status?.conditions).toContainEqual(
      expect.objectContaining({
        type: "DisruptionTarget",
        status: "True",
        reason: "DeletionByPodGC",
        message: "PodGC: node no longer exists",
      }),
    );
  });

  it("marks an unscheduled, terminating pod with a finalizer as failed", async () => {
    const held = await cluster.client.create(PODS, {
      metadata: { namespace: "default", name: "held", finalizers: ["example.com/tracking"] },
      spec: { containers: [{ name: "c", image: "i" }] },
    });
    await cluster.elapse(30_000);
    expect((await cluster.client.get(PODS, keyOf(held))).status?.phase).toBe("Pending");
    await cluster.client.delete(PODS, keyOf(held));
    await cluster.elapse(20_000);
    expect((await cluster.client.get(PODS, keyOf(held))).status?.phase).toBe("Failed");
  });

  it("keeps the pods of a node that registers again in time", async () => {
    await runPod("p", "node-1");
    await cluster.client.delete(NODES, { name: "node-1" });
    await cluster.elapse(30_000);
    await cluster.client.create(NODES, { metadata: { name: "node-1" } });
    await cluster.elapse(120_000);
    expect(await listPodNames()).toEqual(["p"]);
  });
});
