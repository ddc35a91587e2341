/**
 * An index of objects by their properties, so that callers need not search all objects. Objects
 * with the same key keep their order of insertion.
 *
 * OI1 An object is found by exactly the keys that `keysOf` returns for its current state.
 */
export interface IndexDefinition<T> {
  /** The keys of an object. They must depend only on the object. */
  readonly keysOf: (object: T) => readonly string[];
}

export class ObjectIndex<T> {
  readonly #keysOf: IndexDefinition<T>["keysOf"];
  /** Objects by key, then by their `namespace/name`. */
  readonly #found = new Map<string, Map<string, T>>();

  constructor({ keysOf }: IndexDefinition<T>) {
    this.#keysOf = keysOf;
  }

  get(key: string): T[] {
    return [...(this.#found.get(key)?.values() ?? [])];
  }

  has(key: string): boolean {
    return this.#found.has(key);
  }

  keys(): string[] {
    return [...this.#found.keys()];
  }

  /**
   * Updates the index after a change. `now` is undefined after a deletion, and `before` is
   * undefined for a new object.
   */
  change(name: string, now: T | undefined, before: T | undefined): void {
    const keys = now === undefined ? [] : this.#keysOf(now);
    for (const key of before === undefined ? [] : this.#keysOf(before)) {
      if (keys.includes(key)) continue;
      const found = this.#found.get(key);
      found?.delete(name);
      if (found?.size === 0) this.#found.delete(key);
    }
    if (now === undefined) return;
    for (const key of keys) {
      const found = this.#found.get(key) ?? new Map<string, T>();
      this.#found.set(key, found.set(name, now));
    }
  }
}
