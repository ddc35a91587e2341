/**
 * A `Map` for entries that are constantly added and removed, such as active requests. V8 gives a
 * `Map` a new table whenever additions and removals have filled the current one. Once a garbage
 * collection has moved a table to the old generation, all later tables are created there, and each
 * old table still refers to its entries. Everything that is ever in the map then stays in memory
 * until the next full collection. A new `Map` starts in the young generation again, so this class
 * replaces its map from time to time. Order and results are those of a `Map`.
 */

/** Number of removals before the map is replaced. Copying the remaining entries costs little in comparison. */
const REMOVALS = 1_024;

export class HighChurnMap<K, V> implements Iterable<[K, V]> {
  #map = new Map<K, V>();
  #removals = 0;

  get size(): number {
    return this.#map.size;
  }

  get(key: K): V | undefined {
    return this.#map.get(key);
  }

  has(key: K): boolean {
    return this.#map.has(key);
  }

  /** Adds an entry. An iteration that is in progress may not see it. */
  set(key: K, value: V): this {
    if (this.#removals >= REMOVALS && this.#removals >= this.#map.size) {
      this.#map = new Map(this.#map);
      this.#removals = 0;
    }
    this.#map.set(key, value);
    return this;
  }

  delete(key: K): boolean {
    const wasThere = this.#map.delete(key);
    if (wasThere) this.#removals++;
    return wasThere;
  }

  clear(): void {
    this.#map = new Map();
    this.#removals = 0;
  }

  keys(): IterableIterator<K> {
    return this.#map.keys();
  }

  values(): IterableIterator<V> {
    return this.#map.values();
  }

  [Symbol.iterator](): IterableIterator<[K, V]> {
    return this.#map.entries();
  }
}
