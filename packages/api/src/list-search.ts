/**
 * Searches client-supplied lists from inside loops. A long list is indexed on its first search,
 * which keeps the loop linear. The list must not change afterwards.
 */
import { firstPositionsOf } from "./patch/element-order.ts";

/** Lists shorter than this are faster to search without an index. */
const INDEX_FROM_ITEMS = 16;

type Index = ReadonlyMap<unknown, number>;

/**
 * The indexes of each list by field name. The key `undefined` is the index of the items themselves.
 */
const INDEXES = new WeakMap<readonly unknown[], Map<PropertyKey | undefined, Index>>();

/** Like `list.getOrBuildIndex(value)`. */
export function indexIn<T>(list: readonly T[], value: T): number {
  if (list.length < INDEX_FROM_ITEMS) return list.indexOf(value);
  return getOrBuildIndex(list, undefined).get(value) ?? -1;
}

/** Like `list.includes(value)`. */
export function isIn<T>(list: readonly T[], value: T): boolean {
  return indexIn(list, value) >= 0;
}

/** The first item whose field has the value. */
export function findBy<T extends object>(
  list: readonly T[] | undefined,
  field: keyof T,
  value: unknown,
): T | undefined {
  if (!list || list.length < INDEX_FROM_ITEMS) return list?.find((item) => item[field] === value);
  return list[getOrBuildIndex(list, field).get(value) ?? -1];
}

function getOrBuildIndex<T>(list: readonly T[], field: keyof T | undefined): Index {
  const indexes = INDEXES.get(list) ?? new Map<PropertyKey | undefined, Index>();
  INDEXES.set(list, indexes);
  const index =
    indexes.get(field) ??
    firstPositionsOf(field === undefined ? list : list.map((item) => item[field]));
  indexes.set(field, index);
  return index;
}
