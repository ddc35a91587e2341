/**
 * A cache with at most `limit` entries. `set()` makes its key the newest, and a full map drops the
 * oldest key. Reads change nothing, so they cost no more than those of any map.
 */
export class BoundedMap<Key, Value> extends Map<Key, Value> {
  readonly #limit: number;
  /** Kept between evictions, because a new iterator must first skip the slots of deleted keys. */
  #oldest: MapIterator<Key> | undefined;
  #sets = 0;

  constructor(limit: number) {
    super();
    this.#limit = limit;
  }

  override set(key: Key, value: Value): this {
    this.delete(key);
    super.set(key, value);
    // An iterator that rests keeps the map's former tables alive.
    if (++this.#sets % this.#limit === 0) this.#oldest = undefined;
    // The iterator has passed only deleted keys, so it has a next one.
    if (this.size > this.#limit) this.delete((this.#oldest ??= this.keys()).next().value as Key);
    return this;
  }

  /** Overridden, like the next method, because the built-in one does not call `set()`. */
  override getOrInsert(key: Key, value: Value): Value {
    return this.getOrInsertComputed(key, () => value);
  }

  override getOrInsertComputed(key: Key, compute: (key: Key) => Value): Value {
    const known = this.get(key);
    if (known !== undefined || this.has(key)) return known as Value; // `Value` may include undefined.
    const value = compute(key);
    this.set(key, value);
    return value;
  }
}
