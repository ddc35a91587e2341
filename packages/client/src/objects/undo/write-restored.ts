/** Sends the requests that restore an object. */
import { isApiError, keyOf, type KubeObject, PERSISTENT_VOLUMES, type Resource } from "@sagong/api";
import type { ObjectSession } from "../object-session.ts";
import { restoreFields } from "./restore-fields.ts";
import type { RestoredObject } from "./restored-object.ts";

export const UNDO_MANAGER = "sagong-undo";

/**
 * Resolves with the restored object. With `replaces`, an object with the same name is updated:
 * controllers create some objects in each new namespace.
 */
export async function writeRestored(
  { calls }: ObjectSession,
  resource: Resource,
  { object, releasedVolume }: RestoredObject,
  { dryRun, replaces }: { readonly dryRun: boolean; readonly replaces: boolean },
): Promise<KubeObject> {
  const write = { fieldManager: UNDO_MANAGER, dryRun };
  if (releasedVolume) {
    const key = keyOf(releasedVolume);
    await calls.update(PERSISTENT_VOLUMES, key, { object: releasedVolume, ...write });
  }
  try {
    return await calls.create(resource, object, write);
  } catch (error) {
    if (!replaces || !isApiError(error, "AlreadyExists")) throw error;
    const key = keyOf(object);
    const now = await calls.get(resource, key);
    return calls.update(resource, key, { object: restoreFields(now, object), ...write });
  }
}
