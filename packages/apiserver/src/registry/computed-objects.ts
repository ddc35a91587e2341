import type { KubeObject } from "@sagong/api";
import type { KindDefinition } from "@sagong/api/kinds";
import { CachedObject } from "../storage/cached-object.js";
import type { Storage } from "../storage/storage.js";
import type { ListedObjects } from "./list-objects.js";
import { type ListSelection, selectionPredicate } from "./selection-predicate.js";

interface ComputedKindSource {
  readonly find: () => Promise<readonly KubeObject[]>;
  readonly storage: Storage;
}

/** Lists objects that are not stored but computed. Their version is the store's version at that time. */
export async function listComputed(
  kind: KindDefinition,
  query: ListSelection,
  { find, storage }: ComputedKindSource,
): Promise<ListedObjects> {
  const matches = selectionPredicate(kind, query);
  const version = await storage.currentVersion();
  const items = (await find())
    .filter(matches)
    .map((object) => new CachedObject({ object, version }));
  return { items, version, next: undefined, remaining: undefined };
}
