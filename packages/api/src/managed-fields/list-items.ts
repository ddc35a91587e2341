/** Lists with per-item ownership. A path step identifies each item. */
import { addToGroup, isRecord } from "@sagong/base";
import { MAX_MAP_ENTRIES, tooManyError } from "../limits.ts";
import type { FieldShape } from "./field-shape.ts";
import { keyStep, valueStep } from "./path-element.ts";

export type ItemList = Extract<FieldShape, { readonly type: "keyed" | "set" }>;

/** The step of an item. Undefined if the item has none of the list's keys. */
export function itemStep(list: ItemList, item: unknown): string | undefined {
  return list.type === "set" ? valueStep(item) : keyStep(item, list.keys);
}

/** Whether both items have the same step. Faster than creating the steps. */
export function isSameItem(list: ItemList, a: unknown, b: unknown): boolean {
  if (a === b) return true;
  if (list.type === "set" || !isRecord(a) || !isRecord(b)) return false;
  return (
    list.keys.every((key) => a[key] === b[key]) && list.keys.some((key) => a[key] !== undefined)
  );
}

/**
 * Groups the items by path step, in list order. A step has several items if a client sent
 * duplicates. Items without a key cannot be identified, so they have no owner. Throws `ApiError` if
 * the list has too many items.
 */
export function itemsByStep(
  list: ItemList,
  items: readonly unknown[],
): Map<string, readonly unknown[]> {
  if (items.length > MAX_MAP_ENTRIES)
    throw tooManyError("a list with keys, or a set,", MAX_MAP_ENTRIES, "items");
  const found = new Map<string, unknown[]>();
  for (const item of items) {
    const step = itemStep(list, item);
    if (step === undefined) continue;
    addToGroup(found, step, item);
  }
  return found;
}
