import { SERVICES } from "@sagong/api";
import type { Service, ServiceSpec } from "@sagong/api/gen/core-v1";
import { type ControllerCluster, openControllerCluster } from "@sagong/fixtures/controller-cluster";
import { afterEach, beforeEach, describe, expect, it } from "vitest";
import { AddressPool } from "./address-pool.ts";
import { LoadBalancerController } from "./reconciler.ts";

let cluster: ControllerCluster;
beforeEach(async () => {
  cluster = await openControllerCluster({
    before: async (client) => {
      const old = await client.create(SERVICES, serviceOf("old"));
      const status = { loadBalancer: { ingress: [{ ip: "127.9.0.1" }] } };
      await client.update(SERVICES, { ...old, status }, { subresource: "status" });
    },
    controllers: (context, events) => [
      new LoadBalancerController(context, events, ["127.9.0.0/29"]),
    ],
  });
});
afterEach(() => cluster.close());

function serviceOf(name: string, spec: ServiceSpec = {}): Service {
  const metadata = { name, namespace: "default" };
  return { metadata, spec: { type: "LoadBalancer", ports: [{ port: 80 }], ...spec } };
}

async function create(name: string, spec: ServiceSpec = {}): Promise<string | undefined> {
  await cluster.client.create(SERVICES, serviceOf(name, spec));
  await cluster.elapse(100);
  return addressOf(name);
}

async function addressOf(name: string): Promise<string | undefined> {
  const { status } = await cluster.client.get(SERVICES, { name, namespace: "default" });
  return status?.loadBalancer?.ingress?.map(({ ip }) => ip).join();
}

describe("a service of type LoadBalancer", () => {
  it("gets a unique address, and keeps it", async () => {
    expect(await create("web")).toBe("127.9.0.2");
    expect(await create("api")).toBe("127.9.0.3");
    expect(await addressOf("old")).toBe("127.9.0.1");
    expect(await cluster.events()).toEqual([
      "EnsuringLoadBalancer: Ensuring load balancer",
      "EnsuredLoadBalancer: Ensured load balancer",
      "EnsuringLoadBalancer: Ensuring load balancer",
      "EnsuredLoadBalancer: Ensured load balancer",
    ]);
  });

  it("gets its requested address once the address is free", async () => {
    expect(await create("mine", { loadBalancerIP: "127.9.0.5" })).toBe("127.9.0.5");
    expect(await create("late", { loadBalancerIP: "127.9.0.1" })).toBeUndefined();
    expect(await cluster.events()).toContain(
      "SyncLoadBalancerFailed: Error syncing load balancer: failed to ensure load balancer: 127.9.0.1 belongs to another service",
    );
    await cluster.client.delete(SERVICES, { name: "old", namespace: "default" });
    await cluster.elapse(11_000);
    expect(await addressOf("late")).toBe("127.9.0.1");
  });

  it("releases its address when its type changes", async () => {
    const spec = { type: "ClusterIP" };
    const key = { name: "old", namespace: "default" };
    await cluster.client.patch(SERVICES, key, { spec }, { type: "merge" });
    await cluster.elapse(100);
    expect(await addressOf("old")).toBeUndefined();
    expect(await create("web")).toBe("127.9.0.1");
    expect((await cluster.events()).slice(0, 2)).toEqual([
      "DeletingLoadBalancer: Deleting load balancer",
      "DeletedLoadBalancer: Deleted load balancer",
    ]);
  });

  it("is ignored if its class names another controller", async () => {
    expect(await create("other", { loadBalancerClass: "example.com/metal" })).toBeUndefined();
  });
});

describe("AddressPool", () => {
  it.each([[[]], [["127.9.0.1"]], [["10.0.0.0/8", "10.0.0.0/8"]], [["10.0.0.1/32"]]])(
    "rejects %j",
    (ranges) => {
      expect(() => new AddressPool(ranges)).toThrow("load balancer pool");
    },
  );
});
