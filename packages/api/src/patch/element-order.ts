/** The order of a merged list. */

export interface ListOrders {
  /** Keys in the order of the patch. */
  readonly wanted: readonly unknown[];
  /** Keys in the order of the live list. */
  readonly live: readonly unknown[];
}

/**
 * Sorts a merged list. Patched items follow the patch's order, and other items follow the live
 * order. An unpatched item comes before the first patched item that followed it in the live list
 * (KEP "preserve order in strategic merge patch").
 */
export function sortMergedList<T>(
  items: readonly T[],
  keyOf: (item: T) => unknown,
  { wanted, live }: ListOrders,
): readonly T[] {
  const wantedPlaces = firstPositionsOf(wanted);
  const sorted = (some: readonly T[], by: ReadonlyMap<unknown, number>): readonly T[] =>
    some
      .map((item) => ({ item, place: by.get(keyOf(item)) ?? 0 }))
      .toSorted((a, b) => a.place - b.place)
      .map(({ item }) => item);
  const named = sorted(
    items.filter((item) => wantedPlaces.has(keyOf(item))),
    wantedPlaces,
  );
  if (named.length === items.length) return named;
  const livePlaces = firstPositionsOf(live);
  const others = sorted(
    items.filter((item) => !wantedPlaces.has(keyOf(item))),
    livePlaces,
  );
  const woven: T[] = [];
  let next = 0;
  for (const item of named) {
    const place = livePlaces.get(keyOf(item)) ?? -1;
    for (; next < others.length; next++) {
      const other = others[next] as T; // The index is within the list.
      if ((livePlaces.get(keyOf(other)) ?? Infinity) >= place) break;
      woven.push(other);
    }
    woven.push(item);
  }
  return [...woven, ...others.slice(next)];
}

/** The first position of each key. */
export function firstPositionsOf(keys: readonly unknown[]): Map<unknown, number> {
  const found = new Map<unknown, number>();
  for (const [at, key] of keys.entries()) if (!found.has(key)) found.set(key, at);
  return found;
}
