import { type Random, randomBelow } from "@sagong/base";

/** Returns a random item. The list must not be empty. */
export function pick<T>(random: Random, items: readonly T[]): T {
  if (items.length === 0) throw new Error("nothing to pick from");
  return items[randomBelow(random, items.length)] as T; // The index is within the list.
}
