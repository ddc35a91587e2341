/**
 * Reads one object from the watch cache once the cache has reached the requested version. A single
 * store request confirms the cache's version for many readers. If the cache cannot serve the read,
 * the object comes from the store.
 */
import type { ObjectKey } from "@sagong/api";
import type { KindDefinition } from "@sagong/api/kinds";
import { CachedObject } from "../storage/cached-object.ts";
import { objectKey } from "../storage/key-path.ts";
import type { Storage } from "../storage/storage.ts";
import type { WatchCache } from "../storage/watch-cache.ts";
import { parseResourceVersion } from "./selection-predicate.ts";
import { REACH_LIMIT_MS } from "./watch-objects.ts";

export interface ReadRequest {
  readonly kind: KindDefinition;
  readonly key: ObjectKey;
  /**
   * Undefined or "" means the latest version, and "0" means any available version. Any other value
   * is the minimum version.
   */
  readonly resourceVersion?: string | undefined;
}

/** Undefined if the object does not exist. Rejects with `ApiError` Timeout if the version is in the future. */
export async function findObject(
  { kind, key, resourceVersion = "" }: ReadRequest,
  { storage, cache }: { readonly storage: Storage; readonly cache: WatchCache },
): Promise<CachedObject | undefined> {
  const path = objectKey(kind, key);
  const minVersion = parseResourceVersion(resourceVersion);
  if (minVersion > 0) await cache.waitForVersion(minVersion, REACH_LIMIT_MS);
  const isFresh = resourceVersion === "" ? await cache.catchUp() : cache.isReady;
  if (isFresh) return cache.get(path);
  const stored = await storage.get(path);
  return stored && new CachedObject(stored);
}
