/**
 * Creates an object with a single request to the store. Admission reads other objects from the
 * cache, and each object that it reads becomes a condition of the write. The new object is stored
 * only if those objects are still unchanged. Nothing is therefore created in a namespace that is
 * being deleted, even with several API servers.
 */
import { isApiError, type KubeObject, type ObjectKey, type Resource } from "@sagong/api";
import { NonRetryableRefusal } from "../admission/final-refusal.ts";
import type { StorageCondition } from "../storage/storage.ts";
import type { WriteDependencies } from "./write-dependencies.ts";

export interface CreateWithCacheDependencies extends WriteDependencies {
  /** The objects that admission has read so far, as conditions of the write. */
  readonly conditions: readonly StorageCondition[];
}

/**
 * Attempts the creation. Returns undefined if the name exists or the cache is outdated. The caller
 * must then ask the store. Errors that do not depend on other objects are rethrown.
 */
export async function createWithCache(
  dependencies: WriteDependencies,
  create: (dependencies: CreateWithCacheDependencies) => Promise<KubeObject | undefined>,
): Promise<KubeObject | undefined> {
  const conditions: StorageCondition[] = [];
  const read = async <T extends KubeObject>(
    resource: Resource<T>,
    key: ObjectKey,
  ): Promise<T | undefined> => {
    const recalled = await dependencies.getCachedWithVersion(resource, key);
    if (!recalled) return dependencies.read(resource, key);
    conditions.push({ key: recalled.key, expected: recalled.expected });
    return recalled.object;
  };
  try {
    return await create({ ...dependencies, read, conditions });
  } catch (error) {
    // An outdated cache may have caused this admission error. Nothing has been written.
    if (!(error instanceof NonRetryableRefusal) && isApiError(error, "Forbidden", "NotFound"))
      return undefined;
    throw error;
  }
}
