/** Writes the status of objects for controllers. */
import { keyOf, type KubeObject, type Resource, type Stored } from "@sagong/api";
import { mergePatchBetween } from "@sagong/api/patch";
import type { ObjectClient } from "../object-client.ts";

interface WithStatus extends KubeObject {
  readonly status?: unknown;
}

export interface StatusChange<T extends WithStatus> {
  readonly object: Stored<T>;
  readonly wanted: T["status"];
  /**
   * Whether to reject with a Conflict if the object has changed since it was read. Default: false.
   */
  readonly onlyThisVersion?: boolean;
  /** Annotations to set in the same write. A write of the status leaves the generation unchanged. */
  readonly annotations?: Readonly<Record<string, string>> | undefined;
}

/**
 * Writes only the differences to the object's current status. Sends no request if there are none.
 * Resolves with the updated object.
 */
export async function writeStatus<T extends WithStatus>(
  client: ObjectClient,
  resource: Resource<T>,
  { wanted, ...change }: StatusChange<T>,
): Promise<Stored<T>> {
  const status = mergePatchBetween(change.object.status ?? {}, wanted);
  if (status === undefined && !change.annotations) return change.object;
  return patchStatus(client, resource, { ...change, status: status ?? {} });
}

/**
 * Returns the status with the previous observedGeneration. Use it while the counts are still
 * incomplete, so that readers do not attribute them to the current generation.
 */
export function keepObservedGeneration<
  S extends { readonly observedGeneration?: number | undefined },
>(status: S, before: S | undefined): S {
  return { ...status, observedGeneration: before?.observedGeneration };
}

/**
 * Increases the collision count in the owner's status after a name collision. The next template
 * hash includes this count.
 */
export function incrementCollisionCount<
  T extends KubeObject & {
    readonly status?: { readonly collisionCount?: number | undefined } | undefined;
  },
>(client: ObjectClient, resource: Resource<T>, object: T): Promise<Stored<T>> {
  const status = { collisionCount: (object.status?.collisionCount ?? 0) + 1 };
  return patchStatus(client, resource, { object, status });
}

function patchStatus<T extends KubeObject>(
  client: ObjectClient,
  resource: Resource<T>,
  change: Omit<StatusChange<T>, "object" | "wanted"> & {
    readonly object: T;
    readonly status: unknown;
  },
): Promise<Stored<T>> {
  const { object, status, onlyThisVersion = false, annotations } = change;
  // The UID ensures that the status of another object with the same name is not changed.
  const { uid, resourceVersion } = object.metadata;
  const metadata = {
    uid,
    ...(onlyThisVersion && { resourceVersion }),
    ...(annotations && { annotations }),
  };
  const patch = { metadata, status };
  return client.patch(resource, keyOf(object), patch, { type: "merge", subresource: "status" });
}
