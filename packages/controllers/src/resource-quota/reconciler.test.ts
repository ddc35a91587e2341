import { ApiError, CONFIG_MAPS, PODS, RESOURCE_QUOTAS } from "@sagong/api";
import type { Pod, ResourceQuota, ResourceQuotaSpec } from "@sagong/api/gen/core-v1";
import { type ControllerCluster, openControllerCluster } from "@sagong/fixtures/controller-cluster";
import { afterEach, describe, expect, it, vi } from "vitest";
import { ResourceQuotaController } from "./reconciler.ts";

const KEY = { namespace: "default", name: "team" };

let cluster: ControllerCluster;
afterEach(() => cluster.close());

async function openCluster(spec: ResourceQuotaSpec): Promise<void> {
  cluster = await openControllerCluster({
    controllers: (context) => [new ResourceQuotaController(context)],
  });
  await cluster.client.create(RESOURCE_QUOTAS, { metadata: KEY, spec });
  await cluster.until(async () => (await quota()).status?.used !== undefined);
}

const quota = (): Promise<ResourceQuota> => cluster.client.get(RESOURCE_QUOTAS, KEY);
const getQuotaUsage = async () => (await quota()).status?.used;

function createPodWithCpu(name: string, cpu = "500m"): Promise<Pod> {
  const resources = { requests: { cpu } };
  const spec = { containers: [{ name: "main", image: "i", resources }] };
  return cluster.client.create(PODS, { metadata: { namespace: "default", name }, spec });
}

describe("ResourceQuotaController", () => {
  it("reports the usage of a new quota, and follows changes of its limits", async () => {
    await openCluster({ hard: { "count/configmaps": "5", "count/deployments.apps": "3" } });
    expect(await getQuotaUsage()).toEqual({
      "count/configmaps": "0",
      "count/deployments.apps": "0",
    });
    const metadata = { namespace: "default", name: "a" };
    await cluster.client.create(CONFIG_MAPS, { metadata });
    expect(await getQuotaUsage()).toMatchObject({ "count/configmaps": "1" });
    const hard = { "count/deployments.apps": null, configmaps: "7" };
    await cluster.client.patch(RESOURCE_QUOTAS, KEY, { spec: { hard } }, { type: "merge" });
    await cluster.until(async () => (await getQuotaUsage())?.["configmaps"] === "1");
    expect((await quota()).status).toEqual({
      hard: { "count/configmaps": "5", configmaps: "7" },
      used: { "count/configmaps": "1", configmaps: "1" },
    });
  });

  it("releases quota as soon as a pod is deleted or finished", async () => {
    await openCluster({ hard: { pods: "2", "requests.cpu": "1" } });
    await createPodWithCpu("a");
    await createPodWithCpu("b");
    expect(await getQuotaUsage()).toEqual({ pods: "2", "requests.cpu": "1" });
    await expect(createPodWithCpu("c")).rejects.toThrow(
      'pods "c" is forbidden: exceeded quota: team, requested: pods=1,requests.cpu=500m, used: pods=2,requests.cpu=1, limited: pods=2,requests.cpu=1',
    );
    const key = { namespace: "default", name: "a" };
    await cluster.client.delete(PODS, key, { gracePeriodSeconds: 0 });
    await cluster.until(async () => (await getQuotaUsage())?.["pods"] === "1");
    await createPodWithCpu("c");
    const ended = { status: { phase: "Succeeded" } };
    const how = { type: "merge", subresource: "status" } as const;
    await cluster.client.patch(PODS, { ...key, name: "b" }, ended, how);
    await cluster.until(async () => (await getQuotaUsage())?.["requests.cpu"] === "500m");
    await createPodWithCpu("d");
  });
});

it("keeps counting, and stops, when a counted resource is no longer served", async () => {
  let isGone = false;
  cluster = await openControllerCluster({
    controllers: (context) => [new ResourceQuotaController(context)],
    through: (client) => {
      const list = client.list.bind(client);
      const watch = client.watch.bind(client);
      const resources = client.resources.bind(client);
      vi.spyOn(client, "resources").mockImplementation(async () =>
        (await resources()).filter(({ resource }) => !isGone || resource !== "secrets"),
      );
      const served = <R extends { resource: string }>(one: R): R => {
        if (one.resource !== "secrets") return one;
        isGone = true;
        throw new ApiError("NotFound", "the server could not find the requested resource");
      };
      vi.spyOn(client, "watch").mockImplementation((one, options) => watch(served(one), options));
      vi.spyOn(client, "list").mockImplementation(async (one, options) =>
        list(served(one), options),
      );
      return client;
    },
  });
  const spec = { hard: { "count/secrets": "1", pods: "1" } };
  await cluster.client.create(RESOURCE_QUOTAS, { metadata: KEY, spec });
  await cluster.until(async () => (await getQuotaUsage()) !== undefined);
  expect(await getQuotaUsage()).toEqual({ pods: "0" });
});
