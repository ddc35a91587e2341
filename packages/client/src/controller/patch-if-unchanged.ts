import { keyOf, type KubeObject, type Resource, type Stored } from "@sagong/api";
import type { ObjectClient } from "../object-client.ts";

export interface ObjectChanges {
  readonly metadata?: {
    readonly annotations?: Readonly<Record<string, string | null>>;
    readonly labels?: Readonly<Record<string, string | null>>;
    readonly finalizers?: readonly string[];
    readonly ownerReferences?: readonly unknown[];
  };
  /** Other fields, such as `spec`, as in a merge patch: null removes a value. */
  readonly [field: string]: unknown;
}

/**
 * Patches an object only if it still has the version that was read. Otherwise rejects with
 * `ApiError` Conflict. Never changes another object of the same name.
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
