import { keyOf, type KubeObject, type Resource, type Stored } from "@sagong/api";
import type { ObjectClient } from "../object-client.js";

export interface ObjectChanges {
  readonly metadata?: {
    readonly annotations?: Readonly<Record<string, string | null>>;
    readonly finalizers?: readonly string[];
    readonly ownerReferences?: readonly unknown[];
  };
  /** Other fields, such as `spec`, as in a merge patch: null removes a value. */
  readonly [field: string]: unknown;
}

/**
 * Changes an object in exactly the version that was read. Rejects with `ApiError` Conflict if it has
 * changed since, and never changes another object of the same name.
 */
export function patchIfUnchanged<T extends KubeObject>(
  client: ObjectClient,
  resource: Resource<T>,
  object: T,
  changes: ObjectChanges,
): Promise<Stored<T>> {
  const { uid, resourceVersion } = object.metadata;
  const patch = { ...changes, metadata: { ...changes.metadata, uid, resourceVersion } };
  return client.patch(resource, keyOf(object), patch, { type: "merge" });
}
