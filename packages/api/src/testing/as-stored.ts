import type { KubeObject, Stored } from "../resource.ts";

/** Adds the name, UID and version that a test object lacks, as the API server would. */
export function asStored<T extends KubeObject>(object: T): Stored<T> {
  const { name = "unnamed", uid = `uid-of-${name}`, resourceVersion = "1" } = object.metadata;
  return { ...object, metadata: { ...object.metadata, name, uid, resourceVersion } };
}
