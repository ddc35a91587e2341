/** Converts objects of a custom resource to another version. */
import { apiVersionOf, type KubeObject } from "@sagong/api";
import type { KindDefinition } from "@sagong/api/kinds";

export interface VersionPair {
  readonly from: KindDefinition;
  readonly into: KindDefinition;
}

/**
 * Whether objects must be converted asynchronously. Built-in kinds never need this: their versions
 * are identical, or `fromStored` converts them.
 */
export function needsAsyncConversion({ from, into }: VersionPair): boolean {
  return from !== into && from.storage.versions !== undefined;
}

/**
 * Converts all objects in one request, and keeps their order. Rejects with `ApiError` if the
 * conversion webhook fails.
 */
export async function convertToVersion(
  objects: readonly KubeObject[],
  { from, into }: VersionPair,
): Promise<readonly KubeObject[]> {
  const { versions } = into.storage;
  if (from === into || !versions) return objects;
  const apiVersion = apiVersionOf(from);
  return versions.read(objects.map((object) => ({ ...object, apiVersion })));
}
