import { ApiError, ENDPOINT_SLICES, ENDPOINTS, keyOf, NODES, PODS, SERVICES } from "@sagong/api";
import type { Endpoints, Pod, Service } from "@sagong/api/gen/core-v1";
import type { EndpointSlice } from "@sagong/api/gen/discovery-v1";
import { delay } from "@sagong/base";
import { type ControllerCluster, openControllerCluster } from "@sagong/fixtures/controller-cluster";
import { afterEach, beforeEach, describe, expect, it, vi } from "vitest";
import { createUnreliableClient, type UnreliableClient } from "../testing/unreliable-client.ts";
import { EndpointSliceController } from "./reconciler.ts";

let cluster: ControllerCluster;
let server: UnreliableClient;
beforeEach(async () => {
  cluster = await openControllerCluster({
    before: async (client) => {
      await client.create(NODES, { metadata: { name: "node-1" } });
    },
    through: (client) => {
      server = createUnreliableClient(client);
      return server;
    },
    controllers: (context, events) => [new EndpointSliceController(context, events)],
  });
});
afterEach(() => cluster.close());

const KEY = { namespace: "default", name: "web" };

const service: Service = {
  metadata: KEY,
  spec: { selector: { app: "web" }, ports: [{ port: 80, targetPort: 8080 }] },
};

function pod(name: string, labels: Record<string, string> = { app: "web" }): Pod {
  return {
    metadata: { namespace: "default", name, labels },
    spec: { containers: [{ name: "c", image: "i" }] },
  };
}

const slices = async (): Promise<readonly EndpointSlice[]> =>
  (await cluster.client.list(ENDPOINT_SLICES, { namespace: "default" })).items;
const listTargetNames = async (): Promise<(string | undefined)[]> =>
  (await slices()).flatMap(({ endpoints }) => endpoints.map(({ targetRef }) => targetRef?.name));
const endpoints = (): Promise<Endpoints> => cluster.client.get(ENDPOINTS, KEY);

describe("EndpointSliceController", () => {
  it("follows pods as they are created, relabelled and deleted", async () => {
    await cluster.client.create(SERVICES, service);
    for (const name of ["a", "b"]) await cluster.client.create(PODS, pod(name));
    await cluster.markPodsReady();
    await cluster.elapse(100);
    expect(await listTargetNames()).toEqual(["a", "b"]);
    expect((await endpoints()).subsets?.[0]?.addresses).toHaveLength(2);

    const metadata = { labels: { app: "else" } };
    await cluster.client.patch(PODS, keyOf(pod("a")), { metadata }, { type: "merge" });
    await cluster.elapse(100);
    expect(await listTargetNames()).toEqual(["b"]);

    await cluster.client.delete(PODS, keyOf(pod("b")));
    await cluster.elapse(100);
    expect((await slices())[0]?.endpoints[0]?.conditions).toMatchObject({
      ready: false,
      terminating: true,
    });
    await cluster.finish();
    await cluster.elapse(100);
    expect(await listTargetNames()).toEqual([]);
    expect((await endpoints()).subsets).toBeUndefined();
  });

  it("collects the changes of many pods in few writes while the server is slow", async () => {
    await cluster.client.create(SERVICES, service);
    for (let i = 0; i < 30; i++) await cluster.client.create(PODS, pod(`p${i}`));
    const update = vi.spyOn(server, "update").mockImplementation(async (...call) => {
      await delay(cluster.clock, 25);
      return cluster.client.update(...call);
    });
    for (const one of await cluster.pods()) {
      await cluster.markPodsReady([one]);
      await cluster.elapse(25);
    }
    await cluster.elapse(500);
    expect(await listTargetNames()).toHaveLength(30);
    // Without a rest, a slice and the Endpoints would be written 16 times each.
    expect(update.mock.calls.length).toBeLessThanOrEqual(10);
  });

  it("recreates deleted slices and Endpoints, and reverts manual changes", async () => {
    await cluster.client.create(SERVICES, service);
    await cluster.client.create(PODS, pod("a"));
    await cluster.markPodsReady();
    await cluster.elapse(100);
    const [before] = await slices();
    if (!before) throw new Error("the slice is missing");
    await cluster.client.update(ENDPOINT_SLICES, { ...before, endpoints: [] });
    await cluster.elapse(100);
    expect(await listTargetNames()).toEqual(["a"]);
    await cluster.client.delete(ENDPOINT_SLICES, keyOf(before));
    await cluster.client.delete(ENDPOINTS, KEY);
    await cluster.elapse(100);
    expect(await listTargetNames()).toEqual(["a"]);
    expect((await endpoints()).subsets).toHaveLength(1);
  });

  it("copies the service's labels to its slices", async () => {
    await cluster.client.create(SERVICES, service);
    await cluster.elapse(100);
    const metadata = { labels: { team: "t" } };
    await cluster.client.patch(SERVICES, KEY, { metadata }, { type: "merge" });
    await cluster.elapse(100);
    expect((await slices())[0]?.metadata.labels).toMatchObject({ team: "t" });
    expect((await endpoints()).metadata.labels).toMatchObject({ team: "t" });
  });

  it("sets the zone of each endpoint, even if the node is labelled later", async () => {
    await cluster.client.create(SERVICES, service);
    await cluster.client.create(PODS, pod("a"));
    await cluster.markPodsReady();
    await cluster.elapse(100);
    const zones = async () => (await slices())[0]?.endpoints.map(({ zone }) => zone);
    expect(await zones()).toEqual([undefined]);
    const metadata = { labels: { "topology.kubernetes.io/zone": "z1" } };
    await cluster.client.patch(NODES, { name: "node-1" }, { metadata }, { type: "merge" });
    await cluster.elapse(100);
    expect(await zones()).toEqual(["z1"]);
  });

  it("records an event on the service when a slice is rejected, and retries", async () => {
    const words = "may not be in the loopback range (127.0.0.0/8, ::1/128)";
    server.refuse("create", ENDPOINT_SLICES, new ApiError("Invalid", words));
    await cluster.client.create(SERVICES, service);
    await cluster.elapse(100);
    expect(await slices()).toHaveLength(1);
    expect(await cluster.events()).toEqual([
      `FailedToUpdateEndpointSlices: Error updating Endpoint Slices for Service default/web: ${words}`,
    ]);
  });

  it("ignores slices of other controllers, even for the same service", async () => {
    const labels = {
      "kubernetes.io/service-name": "web",
      "endpointslice.kubernetes.io/managed-by": "me",
    };
    await cluster.client.create(ENDPOINT_SLICES, {
      metadata: { namespace: "default", name: "by-hand", labels },
      addressType: "IPv4",
      endpoints: [],
    });
    await cluster.client.create(SERVICES, service);
    await cluster.elapse(100);
    expect((await slices()).map(({ metadata }) => metadata.name)).toContain("by-hand");
    expect(await slices()).toHaveLength(2);
  });

  it("deletes a deleted service's Endpoints, whoever created them, and keeps other Endpoints", async () => {
    await cluster.client.create(SERVICES, service);
    const written = { ...KEY, name: "written" };
    await cluster.client.create(SERVICES, { metadata: written, spec: { ports: [{ port: 80 }] } });
    await cluster.client.create(ENDPOINTS, { metadata: written });
    const other = { metadata: { namespace: "default", name: "by-hand" } };
    await cluster.client.create(ENDPOINTS, other);
    await cluster.elapse(100);
    await cluster.client.delete(SERVICES, KEY);
    await cluster.client.delete(SERVICES, written);
    await cluster.elapse(100);
    const { items } = await cluster.client.list(ENDPOINTS, { namespace: "default" });
    expect(items.map(({ metadata }) => metadata.name)).toEqual(["by-hand"]);
  });
});
