import { ApiError, CONFIG_MAPS, keyOf, NAMESPACES, PODS, SECRETS } from "@sagong/api";
import type { Namespace, Pod } from "@sagong/api/gen/core-v1";
import type { ObjectClient } from "@sagong/client";
import { type ControllerCluster, openControllerCluster } from "@sagong/fixtures/controller-cluster";
import { afterEach, beforeEach, describe, expect, it } from "vitest";
import { NamespaceController } from "./reconciler.ts";

let cluster: ControllerCluster;
let failing: string | undefined;
let undiscovered: Record<string, string>;

beforeEach(async () => {
  failing = undefined;
  undiscovered = {};
  cluster = await openControllerCluster({
    controllers: (context) => [new NamespaceController(context)],
    through: (client) => clientWithFailingList(client),
  });
  await cluster.client.create(NAMESPACES, { metadata: { name: "going" } });
});
afterEach(() => cluster.close());

/** A client that fails to list the resource in `failing`. */
function clientWithFailingList(client: ObjectClient): ObjectClient {
  const methods = ["get", "watch", "create", "update", "patch", "delete", "resources"] as const;
  const rest = Object.fromEntries(methods.map((name) => [name, client[name].bind(client)]));
  const list: ObjectClient["list"] = (resource, options) => {
    if (resource.resource !== failing) return client.list(resource, options);
    return Promise.reject(new ApiError("ServiceUnavailable", "not now"));
  };
  const otherResources = () => Promise.resolve({ resources: [], failures: undiscovered });
  return { ...rest, list, otherResources } as unknown as ObjectClient; // All methods that it calls.
}

const IN = { namespace: "going" };

async function createBoundPod(name: string): Promise<Pod> {
  const pod = await cluster.client.create(PODS, {
    metadata: { ...IN, name },
    spec: { containers: [{ name: "c", image: "i" }] },
  });
  const target = { kind: "Node", name: "node-1" };
  const binding = { metadata: { ...IN, name }, target };
  await cluster.client.createSubresource(PODS, keyOf(pod), "binding", binding);
  return pod;
}

const findNamespace = async (): Promise<Namespace | undefined> => {
  const { items } = await cluster.client.list(NAMESPACES);
  return items.find(({ metadata }) => metadata.name === "going");
};

async function readConditions(): Promise<Record<string, string>> {
  const all = (await findNamespace())?.status?.conditions ?? [];
  return Object.fromEntries(
    all.filter(({ status }) => status === "True").map(({ type, message }) => [type, message ?? ""]),
  );
}

describe("NamespaceController", () => {
  it("empties a terminating namespace, and then finalizes it", async () => {
    for (const name of ["a", "b"]) {
      await cluster.client.create(CONFIG_MAPS, { metadata: { ...IN, name } });
      await cluster.client.create(SECRETS, { metadata: { ...IN, name } });
    }
    await cluster.client.delete(NAMESPACES, { name: "going" });
    await cluster.elapse(100);
    expect(await findNamespace()).toBeUndefined();
    expect((await cluster.client.list(CONFIG_MAPS, IN)).items).toEqual([]);
  });

  it("deletes pods before all else, and reports what remains (CVE-2024-7598)", async () => {
    const pod = await createBoundPod("p");
    await cluster.client.create(SECRETS, { metadata: { ...IN, name: "needed" } });
    await cluster.client.delete(NAMESPACES, { name: "going" });
    await cluster.elapse(5_000);
    expect((await cluster.client.get(PODS, keyOf(pod))).metadata.deletionTimestamp).toBeDefined();
    expect((await cluster.client.list(SECRETS, IN)).items).toHaveLength(1);
    expect(await readConditions()).toEqual({
      NamespaceContentRemaining: "Some resources are remaining: pods. has 1 resource instances",
    });
    await cluster.client.delete(PODS, keyOf(pod), { gracePeriodSeconds: 0 });
    await cluster.elapse(2_000);
    expect(await findNamespace()).toBeUndefined();
  });

  it("waits for objects with finalizers, and lists the finalizers", async () => {
    const held = { metadata: { ...IN, name: "held", finalizers: ["example.com/hold"] } };
    await cluster.client.create(CONFIG_MAPS, held);
    await cluster.client.delete(NAMESPACES, { name: "going" });
    await cluster.elapse(5_000);
    expect((await readConditions())["NamespaceFinalizersRemaining"]).toBe(
      "Some content in the namespace has finalizers remaining: example.com/hold in 1 resource instances",
    );
    const patch = { metadata: { finalizers: [] } };
    await cluster.client.patch(CONFIG_MAPS, keyOf(held), patch, { type: "merge" });
    await cluster.elapse(2_000);
    expect(await findNamespace()).toBeUndefined();
  });

  it("skips a resource that cannot be listed, but does not finalize the namespace", async () => {
    failing = "secrets";
    await cluster.client.create(SECRETS, { metadata: { ...IN, name: "s" } });
    await cluster.client.create(CONFIG_MAPS, { metadata: { ...IN, name: "c" } });
    await cluster.client.delete(NAMESPACES, { name: "going" });
    await cluster.elapse(5_000);
    expect((await cluster.client.list(CONFIG_MAPS, IN)).items).toEqual([]);
    expect((await readConditions())["NamespaceDeletionContentFailure"]).toBe(
      "Failed to delete all resource types, 1 remaining: secrets: not now",
    );
    failing = undefined;
    await cluster.until(async () => (await findNamespace()) === undefined, 20_000);
  });

  it("keeps a namespace while an API that may have objects in it is unavailable", async () => {
    undiscovered = { "example.com/v1": "not now" };
    await cluster.client.create(SECRETS, { metadata: { ...IN, name: "s" } });
    await cluster.client.delete(NAMESPACES, { name: "going" });
    await cluster.elapse(5_000);
    expect((await cluster.client.list(SECRETS, IN)).items).toEqual([]);
    expect(await readConditions()).toEqual({
      NamespaceDeletionDiscoveryFailure:
        "Discovery failed for some groups, 1 failing: unable to retrieve the complete list of server APIs: example.com/v1: not now",
    });
    undiscovered = {};
    await cluster.until(async () => (await findNamespace()) === undefined, 20_000);
  });

  it("keeps the namespace finalizers of other controllers", async () => {
    const finalizers = ["kubernetes", "example.com/mine"];
    const { metadata } = (await findNamespace()) ?? { metadata: { name: "going" } };
    const held = { metadata, spec: { finalizers } };
    await cluster.client.update(NAMESPACES, held, { subresource: "finalize" });
    await cluster.client.delete(NAMESPACES, { name: "going" });
    await cluster.elapse(5_000);
    expect((await findNamespace())?.spec?.finalizers).toEqual(["example.com/mine"]);
  });

  it("ignores namespaces that are not being deleted", async () => {
    await cluster.client.create(CONFIG_MAPS, { metadata: { ...IN, name: "kept" } });
    await cluster.elapse(60_000);
    expect((await cluster.client.list(CONFIG_MAPS, IN)).items).not.toEqual([]);
  });
});
