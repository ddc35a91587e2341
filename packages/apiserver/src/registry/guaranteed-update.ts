/**
 * Updates stored objects, like kube-apiserver's GuaranteedUpdate. The first attempt uses the cached
 * object, and later attempts read the store. A write succeeds only if the version that it is based
 * on is current. Errors and no-op results from a cached object are ignored, because it may be
 * stale. update-object.ts checks the client's resourceVersion. write-queues.ts orders the attempts.
 */
import { isApiError, type KubeObject, type ObjectKey, type StatusReason } from "@sagong/api";
import type { KindDefinition } from "@sagong/api/kinds";
import { assertDefined } from "@sagong/base";
import type { WriteContext } from "../admission/write-context.ts";
import { objectKey } from "../storage/key-path.ts";
import type { StorageEntry } from "../storage/storage.ts";
import { getStoredOrThrow, type WriteDependencies } from "./write-dependencies.ts";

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
 * Rejects with `ApiError`: NotFound if the object does not exist, Timeout if the request ends
 * before an attempt succeeds.
 */
export function guaranteedUpdate(
  { kind, key, context }: UpdateTarget,
  dependencies: WriteDependencies,
  changeFrom: TryUpdate,
): Promise<KubeObject> {
  const tryLatest = async (): Promise<KubeObject | undefined> =>
    changeFrom(await getStoredOrThrow(kind, key, dependencies), true);
  // A dry run stores nothing, so it cannot conflict.
  if (context.dryRun)
    return tryLatest().then((changed) => assertDefined(changed, "the result of a dry run"));
  return dependencies.queues.run(objectKey(kind, key), context.lifetime, async (isRetry) => {
    const known = isRetry ? undefined : await dependencies.getCached(kind, key);
    try {
      const changed = known && (await changeFrom(known, false));
      if (changed) return changed;
    } catch (error) {
      if (!isApiError(error, ...REFUSALS)) throw error;
    }
    return tryLatest();
  });
}
