/** Creates and deletes objects for controllers whose informers may be behind. */
import {
  ifUnchanged,
  isApiError,
  isNamespaceTerminating,
  keyOf,
  type KubeObject,
  type Resource,
} from "@sagong/api";
import type { ObjectClient } from "../object-client.ts";

/** Creates the object unless it exists. An informer may not have seen it yet. */
export async function createIfMissing<T extends KubeObject>(
  client: ObjectClient,
  resource: Resource<T>,
  object: T,
): Promise<void> {
  try {
    await client.create(resource, object);
  } catch (error) {
    // Either the informer is late, or the namespace is being deleted with everything in it.
    if (!isApiError(error, "AlreadyExists") && !isNamespaceTerminating(error)) throw error;
  }
}

/** Deletes exactly this object, not a later one of the same name. */
export async function deleteByUid<T extends KubeObject>(
  client: ObjectClient,
  resource: Resource<T>,
  object: T,
): Promise<void> {
  const { uid } = object.metadata;
  await ifUnchanged(client.delete(resource, keyOf(object), { preconditions: { uid } }));
}
