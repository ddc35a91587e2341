import type { KubeObject } from "@sagong/api";
import type { KindDefinition } from "@sagong/api/kinds";
import { CachedObject } from "../storage/cached-object.ts";
import type { Storage } from "../storage/storage.ts";
import type { ListedObjects } from "./list-objects.ts";
import { type ListSelection, selectionPredicate } from "./selection-predicate.ts";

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
