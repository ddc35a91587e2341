import { realClock } from "@sagong/base/real";
import { storageSuite } from "@sagong/fixtures/storage-suite";
import { createEtcdClient, type EtcdClient } from "@sagong/kv/client";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { KvStorage } from "../../src/storage/kv-storage.ts";
import { type OneMemberStore, openOneMemberStore } from "./one-member-store.ts";

const utf8 = (text: string): Uint8Array => new TextEncoder().encode(text);

storageSuite("KvStorage on a member of our store", async () => {
  const store = await openOneMemberStore();
  return {
    storage: new KvStorage(store.client),
    compact: async (version) => {
      await store.client.compact({ revision: version });
    },
    close: () => store.close(),
  };
});

describe("KvStorage", () => {
  let store: OneMemberStore;
  let client: EtcdClient;
  let storage: KvStorage;
  beforeAll(async () => {
    store = await openOneMemberStore();
    client = store.client;
    storage = new KvStorage(client);
  });
  afterAll(() => store.close());

  it("lays keys out as Kubernetes does, below /registry", async () => {
    await storage.create("/configmaps/default/a", { metadata: { name: "a" } });
    const { kvs } = await client.range({ key: utf8("/registry/configmaps/default/a") });
    expect(kvs).toHaveLength(1);
  });

  it("implements a TTL as a lease, and keeps or renews the lease on updates", async () => {
    const key = "/events/default/e";
    const version = (await storage.create(key, { metadata: { name: "e" } }, 3_600)) ?? 0;
    const leaseOf = async (): Promise<bigint> =>
      (await client.range({ key: utf8(`/registry${key}`) })).kvs[0]?.lease ?? 0n;
    const lease = await leaseOf();
    expect(lease).not.toBe(0n);
    const { grantedTtl } = await client.leaseTimeToLive({ id: lease });
    expect(grantedTtl).toBeGreaterThanOrEqual(3_600);
    const labelled = { metadata: { name: "e", labels: { a: "b" } } };
    const next = (await storage.update(key, labelled, version)) ?? 0;
    expect(await leaseOf()).toBe(lease);
    // The same event has occurred again.
    await storage.update(key, { metadata: { name: "e" } }, next, 7_200);
    const renewed = await client.leaseTimeToLive({ id: await leaseOf() });
    expect(renewed.grantedTtl).toBeGreaterThanOrEqual(7_200);
  });

  it("keepAlive() needs no write for an object with a TTL, and asks for one otherwise", async () => {
    const object = { metadata: { name: "a" } };
    await storage.create("/masterleases/forever", object);
    const version = await storage.create("/masterleases/a", object, 15);
    expect(await storage.keepAlive("/masterleases/a")).toBe(true);
    expect(await storage.currentVersion()).toBe(version);
    expect(await storage.keepAlive("/masterleases/forever")).toBe(false);
    expect(await storage.keepAlive("/masterleases/missing")).toBe(false);
  });

  it("reads JSON from other writers, and names an object that it cannot read", async () => {
    const json = JSON.stringify({ kind: "ConfigMap", metadata: { name: "j" }, data: { a: "1" } });
    await client.put({ key: utf8("/registry/configmaps/default/j"), value: utf8(json) });
    expect((await storage.get("/configmaps/default/j"))?.object).toMatchObject({
      data: { a: "1" },
    });
    await client.put({ key: utf8("/registry/configmaps/x/k"), value: utf8("k8s\0nothing") });
    await expect(storage.get("/configmaps/x/k")).rejects.toMatchObject({
      reason: "StorageReadError",
      message: expect.stringContaining("Cannot read /registry/configmaps/x/k") as unknown,
    });
  });

  it("fails with RequestEntityTooLarge if the store rejects an object for its size", async () => {
    const data = "x".repeat(2 * 1024 * 1024);
    const huge = { metadata: { name: "huge", annotations: { data } } };
    await expect(storage.create("/configmaps/default/huge", huge)).rejects.toMatchObject({
      reason: "RequestEntityTooLarge",
      code: 413,
    });
  });

  it("fails with ServiceUnavailable or Timeout if the store is unreachable", async () => {
    const gone = createEtcdClient({ endpoints: ["http://127.0.0.1:1"] }, { clock: realClock() });
    await expect(new KvStorage(gone).get("/configmaps/default/a")).rejects.toMatchObject({
      reason: expect.stringMatching(/^(?:ServiceUnavailable|Timeout)$/) as unknown,
    });
    await gone.close();
  });

  it("stores concurrent creates with the same batch key at one version, and fails if a key exists", async () => {
    const create = (name: string): Promise<number | undefined> => {
      const change = {
        key: `/events/at-once/${name}`,
        object: { metadata: { name } },
        expected: 0,
      };
      return storage.commit([{ ...change, ttlSeconds: 3_600, batchKey: "ann" }]);
    };
    const [a, b] = await Promise.all([create("a"), create("b")]);
    expect(a).toBe(b);
    const [again, c] = await Promise.all([create("a"), create("c")]);
    expect(again).toBeUndefined();
    expect((await storage.get("/events/at-once/c"))?.version).toBe(c);
  });

  it("joins several pages from the store into one list", async () => {
    const names = Array.from({ length: 300 }, (_, i) => `n${String(i).padStart(4, "0")}`);
    await Promise.all(
      names.map((name) => storage.create(`/many/default/${name}`, { metadata: { name } })),
    );
    const list = await storage.list("/many/");
    expect(list.items.map(({ object }) => object.metadata.name)).toEqual(names);
    const page = await storage.list("/many/", { limit: 299 });
    expect(page).toMatchObject({ more: true, remaining: 1 });
  });
});
