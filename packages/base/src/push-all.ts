/**
 * Appends the items to the list. Use this function if users decide the number of items:
 * `list.push(...items)` overflows the stack with about 120,000 items.
 */
export function pushAll<Item>(list: Item[], items: Iterable<Item>): void {
  for (const item of items) list.push(item);
}
