/** Finds keys that compete for the same slots of the index's hash table, for tests. */
import { hashOfText } from "../mvcc/key-hash.js";

/** The lowest ten bits of a hash select a table. The next ones select the home slot in it. */
const TABLE_BITS = 10;
/** The keys collide in tables of up to this size. */
const SLOTS = 256;
/** The home slots are the last ones of a table, so that searches wrap around its end. */
const HOME_SLOTS = 32;

const found = new Map<number, { readonly keys: string[]; next: number }>();

/** One key in 8,000 qualifies, so results are cached. */
export function collidingKeys({
  hashSeed,
  count,
}: {
  readonly hashSeed: number;
  readonly count: number;
}): string[] {
  const search = found.get(hashSeed) ?? { keys: [], next: 0 };
  found.set(hashSeed, search);
  while (search.keys.length < count) {
    const key = `c${search.next++}`;
    const hash = hashOfText(key, hashSeed);
    const home = (hash >>> TABLE_BITS) % SLOTS;
    if (hash % 2 ** TABLE_BITS === 0 && home >= SLOTS - HOME_SLOTS) search.keys.push(key);
  }
  return search.keys.slice(0, count);
}
