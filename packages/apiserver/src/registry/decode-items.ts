/** Converts the items of a list to the form that clients see. Packed items must be decoded for this. */
import type { KubeObject, Steps } from "@sagong/api";
import { CachedObject } from "../storage/cached-object.ts";
import { fromStored, type ServedForm } from "../storage/stored-form.ts";

export function* decodeItems(
  kind: ServedForm,
  items: readonly CachedObject[],
): Steps<KubeObject[]> {
  const objects: KubeObject[] = [];
  for (const item of items) {
    if (!item.decoded) yield;
    objects.push(fromStored(kind, item.readOnce()));
  }
  return objects;
}

/** An array that decodes an item at each access. All pods of a large cluster would not fit in the heap. */
export function decodeItemsLazily(
  kind: ServedForm,
  items: readonly CachedObject[],
): readonly KubeObject[] {
  return new Proxy<readonly unknown[]>(items, {
    get: (target, property) => {
      const value: unknown = Reflect.get(target, property);
      return value instanceof CachedObject ? fromStored(kind, value.readOnce()) : value;
    },
  }) as readonly KubeObject[]; // Every item is converted.
}
