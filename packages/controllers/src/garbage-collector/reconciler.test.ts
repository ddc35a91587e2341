import { CONFIG_MAPS, keyOf, NAMESPACES, SECRETS } from "@sagong/api";
import type { ConfigMap } from "@sagong/api/gen/core-v1";
import type { OwnerReference } from "@sagong/api/gen/meta-v1";
import type { ObjectClient } from "@sagong/client";
import { WorkQueue } from "@sagong/client/controller";
import { type ControllerCluster, openControllerCluster } from "@sagong/fixtures/controller-cluster";
import { settle } from "@sagong/insight/fork";
import { afterEach, beforeEach, describe, expect, it, onTestFinished, vi } from "vitest";
import { GarbageCollector } from "./reconciler.ts";

let cluster: ControllerCluster;
/** Called before each write of the garbage collector, with the unwrapped client. */
let beforeWrite: (client: ObjectClient) => Promise<void> = () => Promise.resolve();

beforeEach(async () => {
  beforeWrite = () => Promise.resolve();
  cluster = await openControllerCluster({
    controllers: async (context, events) => [
      new GarbageCollector(context, events, await context.client.resources()),
    ],
    through: interceptClient,
  });
});
afterEach(() => cluster.close());

function interceptClient(client: ObjectClient): ObjectClient {
  const methods = ["get", "list", "watch", "create", "update", "resources"] as const;
  const rest = Object.fromEntries(methods.map((name) => [name, client[name].bind(client)]));
  const patch: ObjectClient["patch"] = async (...call) => {
    await beforeWrite(client);
    return client.patch(...call);
  };
  const remove: ObjectClient["delete"] = async (...call) => {
    await beforeWrite(client);
    return client.delete(...call);
  };
  return { ...rest, patch, delete: remove } as unknown as ObjectClient; // All methods that it calls.
}

interface OwnershipOptions {
  readonly block?: boolean;
  readonly finalizers?: readonly string[];
}

/**
 * Creates a config map with the given owners. The garbage collector only reads metadata, so any
 * kind works.
 */
function createOwnedConfigMap(
  name: string,
  owners: readonly ConfigMap[] = [],
  traits: OwnershipOptions = {},
) {
  const { block = false, finalizers = [] } = traits;
  const ownerReferences = owners.map((owner) => refTo(owner, { block }));
  return cluster.client.create(CONFIG_MAPS, {
    metadata: { namespace: "default", name, ownerReferences, finalizers },
  });
}

function refTo({ metadata }: ConfigMap, { block = false } = {}): OwnerReference {
  const { name = "", uid = "" } = metadata;
  return { apiVersion: "v1", kind: "ConfigMap", name, uid, blockOwnerDeletion: block };
}

async function settleAndListNames(): Promise<string[]> {
  await cluster.elapse(100);
  const { items } = await cluster.client.list(CONFIG_MAPS, { namespace: "default" });
  return items.map(({ metadata }) => metadata.name ?? "").toSorted();
}

const get = (name: string): Promise<ConfigMap> =>
  cluster.client.get(CONFIG_MAPS, { namespace: "default", name });
const remove = (object: ConfigMap, propagationPolicy: "Background" | "Foreground" | "Orphan") =>
  cluster.client.delete(CONFIG_MAPS, keyOf(object), { propagationPolicy });
const release = (object: ConfigMap) =>
  cluster.client.patch(
    CONFIG_MAPS,
    keyOf(object),
    { metadata: { finalizers: [] } },
    { type: "merge" },
  );

describe("GarbageCollector", () => {
  it("Background: deletes dependents after their owner, recursively", async () => {
    const owner = await createOwnedConfigMap("a");
    const child = await createOwnedConfigMap("b", [owner]);
    await createOwnedConfigMap("c", [child]);
    await createOwnedConfigMap("free");
    expect(await settleAndListNames()).toEqual(["a", "b", "c", "free"]);
    await remove(owner, "Background");
    expect(await settleAndListNames()).toEqual(["free"]);
  });

  it("keeps an object that has another owner, and removes the dangling reference", async () => {
    const [first, second] = [await createOwnedConfigMap("a"), await createOwnedConfigMap("b")];
    await createOwnedConfigMap("c", [first, second]);
    await remove(first, "Background");
    expect(await settleAndListNames()).toEqual(["b", "c"]);
    expect((await get("c")).metadata.ownerReferences).toEqual([refTo(second)]);
    await remove(second, "Background");
    expect(await settleAndListNames()).toEqual([]);
  });

  it("Orphan: keeps dependents, and removes their owner reference", async () => {
    const owner = await createOwnedConfigMap("a");
    await createOwnedConfigMap("b", [owner]);
    await cluster.elapse(100);
    await remove(owner, "Orphan");
    expect(await settleAndListNames()).toEqual(["b"]);
    expect((await get("b")).metadata.ownerReferences ?? []).toEqual([]);
  });

  it("Foreground: the owner waits for blocking dependents, recursively", async () => {
    const owner = await createOwnedConfigMap("a");
    const child = await createOwnedConfigMap("b", [owner], { block: true });
    const grandchild = await createOwnedConfigMap("c", [child], {
      block: true,
      finalizers: ["example.com/x"],
    });
    await createOwnedConfigMap("d", [owner], { finalizers: ["example.com/x"] });
    await cluster.elapse(100);
    await remove(owner, "Foreground");
    expect(await settleAndListNames()).toEqual(["a", "b", "c", "d"]);
    for (const name of ["a", "b", "c", "d"]) {
      expect((await get(name)).metadata.deletionTimestamp).toBeDefined();
    }
    await release(grandchild);
    expect(await settleAndListNames()).toEqual(["d"]); // The dependent does not block its owner.
  });

  it("Foreground: the owner is deleted once a dependent stops blocking it", async () => {
    const owner = await createOwnedConfigMap("a");
    const child = await createOwnedConfigMap("b", [owner], {
      block: true,
      finalizers: ["example.com/x"],
    });
    await cluster.elapse(100);
    await remove(owner, "Foreground");
    expect(await settleAndListNames()).toEqual(["a", "b"]);
    const metadata = { ownerReferences: [refTo(owner)] };
    await cluster.client.patch(CONFIG_MAPS, keyOf(child), { metadata }, { type: "merge" });
    expect(await settleAndListNames()).toEqual(["b"]);
  });

  it("Foreground: deletes two objects that own each other", async () => {
    const a = await createOwnedConfigMap("a");
    const b = await createOwnedConfigMap("b", [a], { block: true });
    const metadata = { ownerReferences: [refTo(b, { block: true })] };
    await cluster.client.patch(CONFIG_MAPS, keyOf(a), { metadata }, { type: "merge" });
    await cluster.elapse(100);
    await remove(a, "Foreground");
    expect(await settleAndListNames()).toEqual([]);
  });

  it("deletes a new object whose owner was already deleted or replaced", async () => {
    const owner = await createOwnedConfigMap("a");
    await remove(owner, "Background");
    await createOwnedConfigMap("late", [owner]);
    expect(await settleAndListNames()).toEqual([]);
    await createOwnedConfigMap("a"); // A new object with the same name.
    await createOwnedConfigMap("later", [owner]);
    expect(await settleAndListNames()).toEqual(["a"]);
  });

  it("keeps an object whose owner's kind is not served", async () => {
    const reference = { apiVersion: "example.com/v1", kind: "Thing", name: "t", uid: "t" };
    await cluster.client.create(CONFIG_MAPS, {
      metadata: { namespace: "default", name: "b", ownerReferences: [reference] },
    });
    await cluster.elapse(60_000);
    expect(await settleAndListNames()).toEqual(["b"]);
  });

  it("treats an owner in another namespace as missing", async () => {
    const owner = await createOwnedConfigMap("a");
    await cluster.client.create(NAMESPACES, { metadata: { name: "other" } });
    await cluster.client.create(CONFIG_MAPS, {
      metadata: { namespace: "other", name: "b", ownerReferences: [refTo(owner)] },
    });
    await cluster.elapse(100);
    expect((await cluster.client.list(CONFIG_MAPS, { namespace: "other" })).items).toEqual([]);
    const named = `[v1/ConfigMap, namespace: other, name: a, uid: ${owner.metadata.uid}]`;
    expect(await cluster.events()).toEqual([
      `OwnerRefInvalidNamespace: ownerRef ${named} does not exist in namespace "other"`,
    ]);
  });

  it("follows owner references across kinds", async () => {
    const owner = await createOwnedConfigMap("a");
    const metadata = { namespace: "default", name: "s", ownerReferences: [refTo(owner)] };
    await cluster.client.create(SECRETS, { metadata });
    await remove(owner, "Background");
    await cluster.elapse(100);
    expect((await cluster.client.list(SECRETS, { namespace: "default" })).items).toEqual([]);
  });

  it("G1: keeps an object that got another owner while it was being checked", async () => {
    const [first, second] = [await createOwnedConfigMap("a"), await createOwnedConfigMap("b")];
    await createOwnedConfigMap("c", [first]);
    await cluster.elapse(100);
    let adopted = false;
    beforeWrite = async (client) => {
      if (adopted) return;
      adopted = true;
      const metadata = { ownerReferences: [refTo(second)] };
      const key = { namespace: "default", name: "c" };
      await client.patch(CONFIG_MAPS, key, { metadata }, { type: "merge" });
    };
    await remove(first, "Background");
    await settle();
    expect(await settleAndListNames()).toEqual(["b", "c"]);
    expect(adopted).toBe(true);
  });
});

it("GarbageCollector queues nothing when an object with a living owner changes", async () => {
  const owned = await createOwnedConfigMap("owned", [await createOwnedConfigMap("owner")]);
  await settle();
  const add = vi.spyOn(WorkQueue.prototype, "add");
  onTestFinished(() => add.mockRestore());
  await cluster.client.patch(CONFIG_MAPS, keyOf(owned), { data: { a: "b" } }, { type: "merge" });
  await settle();
  expect(add).not.toHaveBeenCalled();
});
