/** Sends the requests that restore an object. */
import { isApiError, keyOf, type KubeObject, PERSISTENT_VOLUMES, type Resource } from "@sagong/api";
import type { ObjectSession } from "../object-session.ts";
import { restoreFields } from "./restore-fields.ts";
import type { RestoredObject } from "./restored-object.ts";

export const UNDO_MANAGER = "sagong-undo";

/**
 * Resolves with the restored object. If a controller has already created an object with the same
 * name, that object is updated.
 */
export async function writeRestored(
  { calls }: ObjectSession,
  resource: Resource,
  { object, releasedVolume }: RestoredObject,
  { dryRun }: { readonly dryRun: boolean },
): Promise<KubeObject> {
  const write = { fieldManager: UNDO_MANAGER, dryRun };
  if (releasedVolume) {
    const key = keyOf(releasedVolume);
    await calls.update(PERSISTENT_VOLUMES, key, { object: releasedVolume, ...write });
  }
  try {
    return await calls.create(resource, object, write);
  } catch (error) {
    if (!isApiError(error, "AlreadyExists")) throw error;
    const key = keyOf(object);
    const now = await calls.get(resource, key);
    return calls.update(resource, key, { object: restoreFields(now, object), ...write });
  }
}
