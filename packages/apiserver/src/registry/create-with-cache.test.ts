import { randomUUID } from "node:crypto";
import { CONFIG_MAPS, NAMESPACES } from "@sagong/api";
import { loadSchema } from "@sagong/api/load-schema";
import { seededRandom, silentLogger, VirtualClock } from "@sagong/base";
import { describe, expect, it } from "vitest";
import { MemoryStorage } from "../storage/memory-storage.ts";
import type { StorageEntry, StorageWatch } from "../storage/storage.ts";
import { InProcessClient } from "./in-process-client.ts";
import { Registry } from "./registry.ts";

/**
 * Storage whose watches never report a change, so the cache stays as it was first read. Counts the
 * reads of the latest version.
 */
class SilentStorage extends MemoryStorage {
  reads = 0;

  override async get(key: string): Promise<StorageEntry | undefined> {
    this.reads++;
    return super.get(key);
  }

  override async supportsProgressRequests(): Promise<boolean> {
    return false;
  }

  override watch(_prefix: string, _version: number, signal: AbortSignal): StorageWatch {
    async function* watchWithoutEvents() {
      await new Promise((resolve) => signal.addEventListener("abort", resolve));
      yield* [];
    }
    return { [Symbol.asyncIterator]: watchWithoutEvents, requestProgress: () => {} };
  }
}

/** Creates the namespace `team`, and a client whose server has already cached the namespaces. */
async function setUpCluster() {
  const schema = loadSchema();
  const storage = new SilentStorage();
  const clock = new VirtualClock();
  const parts = { schema, clock, random: seededRandom(1), logger: silentLogger };
  const registry = new Registry({ ...parts, storage, newUid: randomUUID });
  const version = await storage.create("/namespaces/team", { metadata: { name: "team" } });
  const client = new InProcessClient({ registry, schema, clock });
  const namespaces = registry.catalogue.find(NAMESPACES);
  if (!namespaces || !("storage" in namespaces)) throw new Error("there are no namespaces");
  await registry.cacheOf(namespaces).list();
  const create = (namespace: string, name: string) =>
    client.create(CONFIG_MAPS, { metadata: { namespace, name } });
  return { registry, storage, version: version ?? 0, create };
}

describe("a new object", () => {
  it("is stored without reading its namespace from the store", async () => {
    const { registry, storage, create } = await setUpCluster();
    await create("team", "a");
    expect(storage.reads).toBe(0);
    expect(await storage.get("/configmaps/team/a")).toBeDefined();
    await registry.close();
  });

  it("is rejected in a terminating namespace, even if the cache is stale", async () => {
    const { registry, storage, version, create } = await setUpCluster();
    const metadata = { name: "team", deletionTimestamp: "2026-01-01T00:00:00Z" };
    await storage.update("/namespaces/team", { metadata }, version);
    await expect(create("team", "a")).rejects.toThrow("because it is being terminated");
    expect(await storage.get("/configmaps/team/a")).toBeUndefined();
    await registry.close();
  });

  it("is stored in a namespace that is not in the cache yet", async () => {
    const { registry, storage, create } = await setUpCluster();
    await storage.create("/namespaces/new", { metadata: { name: "new" } });
    await create("new", "a");
    expect(await storage.get("/configmaps/new/a")).toBeDefined();
    await registry.close();
  });

  it("is rejected if its name is taken", async () => {
    const { registry, create } = await setUpCluster();
    await create("team", "a");
    await expect(create("team", "a")).rejects.toMatchObject({ reason: "AlreadyExists" });
    await registry.close();
  });
});
