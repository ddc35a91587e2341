/**
 * Updates stored objects, like kube-apiserver's GuaranteedUpdate. The first attempt uses the cached
 * object, and later attempts read the store. A write succeeds only if the version that it is based
 * on is current. Errors and no-op results from a cached object are ignored, because it may be
 * stale. update-object.ts checks the client's resourceVersion.
 */
import {
  conflict,
  isApiError,
  type KubeObject,
  type ObjectKey,
  type StatusReason,
} from "@sagong/api";
import type { KindDefinition } from "@sagong/api/kinds";
import type { WriteContext } from "../admission/write-context.js";
import type { StorageEntry } from "../storage/storage.js";
import { getStoredOrThrow, MAX_ATTEMPTS, type WriteDependencies } from "./write-dependencies.js";

export interface UpdateTarget {
  readonly kind: KindDefinition;
  readonly key: ObjectKey;
  readonly context: WriteContext;
}

/**
 * Attempts the change. Returns undefined after a conflict, or if `isLatest` is false and nothing
 * was written. The change is then retried on a later version.
 */
export type TryUpdate = (
  stored: StorageEntry,
  isLatest: boolean,
) => Promise<KubeObject | undefined>;

/**
 * Errors that result from checking an object. Store errors are excluded, because the write may have
 * taken effect.
 */
const REFUSALS: readonly StatusReason[] = [
  "BadRequest",
  "Conflict",
  "Forbidden",
  "Invalid",
  "MethodNotAllowed",
  "NotFound",
  "TooManyRequests",
];

/**
 * Rejects with `ApiError`: NotFound if the object does not exist, Conflict if every attempt
 * conflicts with another write.
 */
export async function guaranteedUpdate(
  { kind, key, context }: UpdateTarget,
  dependencies: WriteDependencies,
  changeFrom: TryUpdate,
): Promise<KubeObject> {
  const known = context.dryRun ? undefined : await dependencies.getCached(kind, key);
  if (known) {
    try {
      const changed = await changeFrom(known, false);
      if (changed) return changed;
    } catch (error) {
      if (!isApiError(error, ...REFUSALS)) throw error;
    }
  }
  for (let attempt = 1; attempt <= MAX_ATTEMPTS; attempt++) {
    const changed = await changeFrom(await getStoredOrThrow(kind, key, dependencies), true);
    if (changed) return changed;
  }
  throw conflict(kind, key.name);
}
