import { ApiError, CONFIG_MAPS, conflict, type KubeObject, ResourceCatalogue } from "@sagong/api";
import type { KindDefinition } from "@sagong/api/kinds";
import { VirtualClock } from "@sagong/base";
import { describe, expect, it } from "vitest";
import { SERVER_CONTEXT } from "../admission/write-context.ts";
import type { StorageEntry } from "../storage/storage.ts";
import { guaranteedUpdate, type TryUpdate } from "./guaranteed-update.ts";
import { ObjectCache } from "./object-cache.ts";
import type { WriteDependencies } from "./write-dependencies.ts";
import { WriteQueues } from "./write-queues.ts";

const KIND = new ResourceCatalogue().find(CONFIG_MAPS) as KindDefinition; // The kind is stored.
const key = { namespace: "default", name: "a" };
const entryWithVersion = (version: number): StorageEntry => ({
  object: { metadata: key },
  version,
});

/** The cache has version 1, the store version 2. */
function runUpdate(changeFrom: TryUpdate, dryRun = false): Promise<KubeObject> {
  const dependencies = {
    queues: new WriteQueues(new VirtualClock()),
    getCached: async () => entryWithVersion(1),
    storageOf: () => ({ get: async () => entryWithVersion(2) }),
  } as unknown as WriteDependencies; // The test uses no other dependencies.
  const context = { ...SERVER_CONTEXT, dryRun };
  return guaranteedUpdate({ kind: KIND, key, context }, dependencies, changeFrom);
}

describe("guaranteedUpdate()", () => {
  it.each([
    ["a rejection", () => Promise.reject(conflict(KIND, "a"))],
    ["a lost write race", () => Promise.resolve(undefined)],
  ])("rereads from the store if updating the cached object ends in %s", async (_, ofOld) => {
    const seen: unknown[] = [];
    const changed = await runUpdate(async ({ object, version }, isLatest) => {
      seen.push([version, isLatest]);
      return isLatest ? object : ofOld();
    });
    expect(changed.metadata).toEqual(key);
    expect(seen).toEqual([
      [1, false],
      [2, true],
    ]);
  });

  it("does not retry a change whose outcome is unknown", async () => {
    let attempts = 0;
    const lost = runUpdate(() => {
      attempts++;
      return Promise.reject(new ApiError("Timeout", "no answer"));
    });
    await expect(lost).rejects.toMatchObject({ reason: "Timeout" });
    expect(attempts).toBe(1);
  });

  it("runs a dry run against the stored object", async () => {
    const versions: number[] = [];
    await runUpdate(async ({ object, version }) => {
      versions.push(version);
      return object;
    }, true);
    expect(versions).toEqual([2]);
  });
});

describe("ObjectCache", () => {
  it("get() returns a local write until the watch reaches that version", async () => {
    const cache = { isReady: true, version: 5, get: async () => entryWithVersion(5) as never };
    const known = new ObjectCache(cache, (object) => object);
    known.cacheWrite("/a", entryWithVersion(7));
    expect((await known.get("/a"))?.version).toBe(7);
    expect((await known.get("/b"))?.version).toBe(5);
    cache.version = 8;
    expect((await known.get("/a"))?.version).toBe(5);
    cache.isReady = false;
    expect(await known.get("/a")).toBeUndefined();
  });
});
