import { NAMESPACES, SERVICE_ACCOUNTS } from "@sagong/api";
import { type ControllerCluster, openControllerCluster } from "@sagong/fixtures/controller-cluster";
import { afterEach, beforeEach, describe, expect, it } from "vitest";
import { ServiceAccountController } from "./reconciler.ts";

let cluster: ControllerCluster;
beforeEach(async () => {
  cluster = await openControllerCluster({
    controllers: (context) => [new ServiceAccountController(context)],
  });
});
afterEach(() => cluster.close());

async function listNamespacesWithAccount(): Promise<string[]> {
  const { items } = await cluster.client.list(SERVICE_ACCOUNTS);
  return items
    .filter(({ metadata }) => metadata.name === "default")
    .map(({ metadata }) => metadata.namespace ?? "")
    .toSorted();
}

describe("ServiceAccountController", () => {
  it("creates the default account in existing and new namespaces", async () => {
    await cluster.elapse(100);
    expect(await listNamespacesWithAccount()).toEqual(["default"]);
    await cluster.client.create(NAMESPACES, { metadata: { name: "later" } });
    await cluster.elapse(100);
    expect(await listNamespacesWithAccount()).toEqual(["default", "later"]);
  });

  it("recreates the account after deletion, except in a terminating namespace", async () => {
    await cluster.elapse(100);
    const key = { namespace: "default", name: "default" };
    await cluster.client.delete(SERVICE_ACCOUNTS, key);
    await cluster.elapse(100);
    expect(await listNamespacesWithAccount()).toEqual(["default"]);
    await cluster.client.create(NAMESPACES, { metadata: { name: "going" } });
    await cluster.elapse(100);
    await cluster.client.delete(NAMESPACES, { name: "going" });
    await cluster.client.delete(SERVICE_ACCOUNTS, { namespace: "going", name: "default" });
    await cluster.elapse(10_000);
    expect(await listNamespacesWithAccount()).toEqual(["default"]);
  });
});
