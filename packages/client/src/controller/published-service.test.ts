import { ENDPOINT_SLICES, NAMESPACES, NODES, SERVICES } from "@sagong/api";
import type { Node } from "@sagong/api/gen/core-v1";
import { type ControllerCluster, openControllerCluster } from "@sagong/fixtures/controller-cluster";
import { afterEach, expect, it, vi } from "vitest";
import { PublishedService } from "./published-service.ts";

const STATUS = { type: "merge", subresource: "status" } as const;
const KEY = { namespace: "kube-system", name: "front" };
let cluster: ControllerCluster;
let service: PublishedService;
afterEach(() => cluster.close());

async function open(): Promise<void> {
  cluster = await openControllerCluster({
    before: async (client) => {
      await client.create(NAMESPACES, { metadata: { name: KEY.namespace } });
    },
    controllers: (context) => {
      service = new PublishedService(context, {
        ...KEY,
        spec: { type: "LoadBalancer" },
        ports: [
          { name: "http", port: 80 },
          { name: "https", port: 443 },
        ],
      });
      service.setAddress({ address: "127.0.0.1", ports: { http: 10_080 } });
      return [service];
    },
  });
  await cluster.elapse(100);
}

const listEndpointPlaces = async (): Promise<unknown> => {
  const { items } = await cluster.client.list(ENDPOINT_SLICES, { namespace: KEY.namespace });
  return items.map(({ endpoints, ports }) => [
    endpoints?.flatMap(({ addresses }) => addresses),
    ports?.map(({ name, port }) => `${name}:${port}`),
  ]);
};

it("PublishedService creates a service that points to the component's address", async () => {
  await open();
  const { spec } = await cluster.client.get(SERVICES, KEY);
  expect(spec).toMatchObject({ type: "LoadBalancer", ports: [{ port: 80 }, { port: 443 }] });
  expect(await listEndpointPlaces()).toEqual([[["127.0.0.1"], ["http:10080"]]]);
  await service.tried;
  service.setAddress({ address: "10.0.0.7", ports: { http: 1, https: 2 } });
  await cluster.elapse(100);
  expect(await listEndpointPlaces()).toEqual([[["10.0.0.7"], ["http:1", "https:2"]]]);
});

it("PublishedService recreates deleted objects, and keeps a user's settings", async () => {
  await open();
  const { client } = cluster;
  await client.delete(SERVICES, KEY);
  await cluster.elapse(1_000);
  const patch = { metadata: { labels: { team: "a" } }, spec: { ports: [{ port: 1, name: "x" }] } };
  await client.patch(SERVICES, KEY, patch, { type: "merge" });
  await cluster.elapse(1_000);
  const { metadata, spec } = await client.get(SERVICES, KEY);
  expect([metadata.labels, spec?.ports?.map(({ port }) => port)]).toEqual([
    { team: "a" },
    [80, 443],
  ]);
});

it("PublishedService does not touch a service that a user has pointed at pods", async () => {
  await open();
  const patch = { spec: { selector: { app: "other" }, ports: [{ port: 81, name: "other" }] } };
  await cluster.client.patch(SERVICES, KEY, patch, { type: "merge" });
  await cluster.elapse(1_000);
  const { spec } = await cluster.client.get(SERVICES, KEY);
  expect(spec?.ports?.map(({ port }) => port)).toEqual([81]);
  // Otherwise some of the connections would still reach the component.
  expect(await listEndpointPlaces()).toEqual([]);
  const back = { spec: { selector: null } };
  await cluster.client.patch(SERVICES, KEY, back, { type: "merge" });
  await cluster.elapse(1_000);
  expect(await listEndpointPlaces()).toEqual([[["127.0.0.1"], ["http:10080"]]]);
});

it("PublishedService does not enter a tight update loop when it conflicts with another instance", async () => {
  cluster = await openControllerCluster({
    before: async (client) => {
      await client.create(NAMESPACES, { metadata: { name: KEY.namespace } });
    },
    controllers: (context) =>
      [1, 2].map((port) => {
        const one = new PublishedService(context, { ...KEY, ports: [{ name: "http", port: 80 }] });
        one.setAddress({ address: "127.0.0.1", ports: { http: port } });
        return one;
      }),
  });
  await cluster.elapse(60_000);
  const { items } = await cluster.client.list(ENDPOINT_SLICES, { namespace: KEY.namespace });
  expect(items[0]?.metadata.generation).toBeLessThan(40);
});

/** Opens a cluster with a component on each of the nodes a and b. */
async function openOnNodes(): Promise<void> {
  const status = (is: string): Node["status"] => ({
    conditions: [{ type: "Ready", status: is }],
  });
  cluster = await openControllerCluster({
    before: async (client) => {
      await client.create(NAMESPACES, { metadata: { name: KEY.namespace } });
      for (const name of ["a", "b"]) {
        await client.create(NODES, { metadata: { name } });
        await client.patch(NODES, { name }, { status: status("True") }, STATUS);
      }
    },
    controllers: (context) =>
      ["a", "b"].map((nodeName, i) => {
        const ports = [{ name: "http", port: 80 }];
        const one = new PublishedService(context, { ...KEY, ports, nodeName });
        one.setAddress({ address: `10.0.0.${i + 1}`, ports: { http: 80 } });
        service = one;
        return one;
      }),
  });
  await cluster.elapse(10_000);
}

async function listReadiness(): Promise<unknown> {
  const { items } = await cluster.client.list(ENDPOINT_SLICES, { namespace: KEY.namespace });
  return items.map(({ endpoints }) => endpoints?.[0]?.conditions?.ready);
}

it("PublishedService points to the components on all ready nodes", async () => {
  await openOnNodes();
  expect(await listEndpointPlaces()).toEqual([
    [["10.0.0.1"], ["http:80"]],
    [["10.0.0.2"], ["http:80"]],
  ]);
});

it("PublishedService keeps clients on their node if the service asks for it", async () => {
  await openOnNodes();
  const patch = { spec: { trafficDistribution: "PreferSameNode" } };
  await cluster.client.patch(SERVICES, KEY, patch, { type: "merge" });
  await cluster.elapse(1_000);
  const { items } = await cluster.client.list(ENDPOINT_SLICES, { namespace: KEY.namespace });
  expect(items.map(({ endpoints }) => endpoints?.[0]?.hints?.forNodes)).toEqual([
    [{ name: "a" }],
    [{ name: "b" }],
  ]);
});

it("withdraw() points the service to the other nodes, and waits for the proxies", async () => {
  await openOnNodes();
  let isDone = false;
  const withdrawn = service.withdraw().then(() => (isDone = true));
  await cluster.elapse(500);
  expect([await listReadiness(), isDone]).toEqual([[true, false], false]);
  await cluster.elapse(10_000);
  await withdrawn;
  expect(await listReadiness()).toEqual([true, false]);
});

/** Withdraws while connections arrive for `usedMs`. Returns the duration of the withdrawal. */
async function withdrawWhileUsed(usedMs: number): Promise<number> {
  const { clock } = cluster;
  const startMs = clock.monotonicMs();
  for (let ms = 100; ms < usedMs; ms += 500) clock.schedule(ms, () => service.recordUse());
  const endMs = service.withdraw().then(() => clock.monotonicMs());
  await cluster.elapse(20_000);
  return (await endMs) - startMs;
}

it.each([
  [2_500, 5_000],
  [20_000, 7_000],
])("withdraw() with connections for %i ms takes %i ms", async (usedMs, expectedMs) => {
  await openOnNodes();
  expect(await withdrawWhileUsed(usedMs)).toBe(expectedMs);
});

it("withdraw() waits for the API server while connections arrive", async () => {
  await openOnNodes();
  const patch = vi.spyOn(cluster.client, "patch").mockRejectedValue(new Error("no connection"));
  cluster.clock.schedule(5_000, () => patch.mockRestore());
  await withdrawWhileUsed(5_000);
  expect(await listReadiness()).toEqual([true, false]);
});

it("withdraw() gives up early if there is no API server and no connection", async () => {
  await openOnNodes();
  vi.spyOn(cluster.client, "patch").mockRejectedValue(new Error("no connection"));
  expect(await withdrawWhileUsed(0)).toBe(2_000);
});

it("withdraw() keeps the last remaining endpoint, and returns without waiting", async () => {
  await open();
  await service.withdraw();
  expect(await listReadiness()).toEqual([true]);
});

it("PublishedService omits a component whose node is gone", async () => {
  const endpoints = [{ addresses: ["10.0.0.9"], nodeName: "gone" }];
  const labels = {
    "kubernetes.io/service-name": KEY.name,
    "endpointslice.kubernetes.io/managed-by": "component.sagong.dev",
  };
  const metadata = { namespace: KEY.namespace, name: "front-ipv4-gone", labels };
  cluster = await openControllerCluster({
    before: async (client) => {
      await client.create(NAMESPACES, { metadata: { name: KEY.namespace } });
      await client.create(ENDPOINT_SLICES, { metadata, addressType: "IPv4", endpoints, ports: [] });
    },
    controllers: (context) => {
      const ports = [{ name: "http", port: 80 }];
      service = new PublishedService(context, { ...KEY, ports, nodeName: "a" });
      service.setAddress({ address: "10.0.0.1", ports: { http: 80 } });
      return [service];
    },
  });
  await cluster.elapse(10_000);
  expect(await listEndpointPlaces()).toEqual([[["10.0.0.1"], ["http:80"]]]);
});
