import { keyOf, PODS, type Stored } from "@sagong/api";
import { writeJson } from "@sagong/api/codec";
import type { Pod } from "@sagong/api/gen/core-v1";
import { assertDefined, seededRandom, silentLogger } from "@sagong/base";
import { type ControllerCluster, openControllerCluster } from "@sagong/fixtures/controller-cluster";
import { afterEach, beforeEach, expect, it } from "vitest";
import { ControllerContext } from "./controller-context.ts";

let cluster: ControllerCluster;

beforeEach(async () => {
  cluster = await openControllerCluster({ controllers: () => [] });
  for (const name of ["a", "b"]) {
    const containers = [{ name: "main", image: "web", args: [name] }];
    await cluster.client.create(PODS, {
      metadata: { name, namespace: "default" },
      spec: { nodeName: "node-1", containers },
    });
    const containerStatuses = [{ name: "main", image: "web", containerID: `runc://${name}` }];
    await cluster.client.patch(
      PODS,
      { name, namespace: "default" },
      { status: { containerStatuses } },
      { type: "merge", subresource: "status" },
    );
  }
});

afterEach(() => cluster.close());

async function cachedPods(options = {}): Promise<Stored<Pod>[]> {
  const { client, clock } = cluster;
  const context = new ControllerContext({
    client,
    clock,
    random: seededRandom(1),
    logger: silentLogger,
    ...options,
  });
  const pods = context.informer(PODS);
  await cluster.until(() => pods.hasSynced);
  await context.close();
  return pods.list();
}

it("pods that differ only in dropped fields share their containers", async () => {
  const pods = await cachedPods();
  expect(new Set(pods.map(({ spec }) => spec?.containers)).size).toBe(1);
  expect(new Set(pods.map(({ status }) => status?.containerStatuses)).size).toBe(1);
});

it.each(["runsUserCode", "keepsWholePods"])("%s keeps pods whole", async (option) => {
  await cachedPods();
  expect(await cachedPods({ [option]: true })).toEqual(await cluster.pods());
});

it("a trimmed pod and copies of its parts cannot be written (TR1)", async () => {
  const { client } = cluster;
  const before = await cluster.pods();
  const pod = assertDefined((await cachedPods())[0], "pod");
  const containerStatuses = pod.status?.containerStatuses?.map((one) => ({ ...one, ready: true }));
  const patch = { status: { containerStatuses } };
  const refusal = "lacks fields";
  expect(() => writeJson(patch)).toThrow(refusal);
  expect(() => writeJson({ large: 1n, pod })).toThrow(refusal);
  await expect(client.update(PODS, pod)).rejects.toThrow(refusal);
  await expect(client.update(PODS, pod, { subresource: "status" })).rejects.toThrow(refusal);
  for (const type of ["merge", "strategic-merge"] as const)
    await expect(
      client.patch(PODS, keyOf(pod), patch, { type, subresource: "status" }),
    ).rejects.toThrow(refusal);
  expect(await cluster.pods()).toEqual(before);
});

it.fails("a test fails if it reads a dropped field", async () => {
  const [pod] = await cachedPods();
  expect(pod?.spec?.containers[0]?.image).toBeUndefined();
});
