/** A sorted set of keys. Changes are merged at the next read. */
export class SortedKeys {
  #sorted: readonly string[] = [];
  readonly #added = new Set<string>();
  readonly #removed = new Set<string>();

  /** Adds a key, which must not exist. */
  add(key: string): void {
    if (!this.#removed.delete(key)) this.#added.add(key);
  }

  /** Removes a key, which must exist. */
  remove(key: string): void {
    if (!this.#added.delete(key)) this.#removed.add(key);
  }

  /** Keys with this prefix that come after the key `after`. */
  range(prefix: string, after = ""): readonly string[] {
    this.#mergeChanges();
    const from = this.#binarySearch((key) => key >= prefix && key > after);
    const to = this.#binarySearch((key) => key >= prefix && !key.startsWith(prefix));
    return from === 0 && to === this.#sorted.length
      ? this.#sorted
      : this.#sorted.slice(from, Math.max(from, to));
  }

  /**
   * The first index at which `isReached` is true. `isReached` must also be true at all later
   * indexes.
   */
  #binarySearch(isReached: (key: string) => boolean): number {
    let [low, high] = [0, this.#sorted.length];
    while (low < high) {
      const middle = (low + high) >>> 1;
      if (isReached(this.#sorted[middle] ?? "")) high = middle;
      else low = middle + 1;
    }
    return low;
  }

  #mergeChanges(): void {
    if (this.#added.size === 0 && this.#removed.size === 0) return;
    const added = [...this.#added].toSorted();
    const merged: string[] = [];
    let next = 0;
    for (const key of this.#sorted) {
      if (this.#removed.has(key)) continue;
      for (let one = added[next]; one !== undefined && one < key; one = added[++next])
        merged.push(one);
      merged.push(key);
    }
    for (const key of added.slice(next)) merged.push(key);
    this.#sorted = merged;
    this.#added.clear();
    this.#removed.clear();
  }
}
