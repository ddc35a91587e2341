import { type Random, randomBelow } from "@sagong/base";

/** A random item of a list that is not empty. */
export function pick<T>(random: Random, items: readonly T[]): T {
  return items[randomBelow(random, items.length)] as T; // The index is in range.
}
