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

/** The only object with a key. Most addresses have one object, and a `Map` needs five times the memory. */
interface OnlyObject<T> {
  readonly name: string;
  readonly object: T;
}

export class ObjectIndex<T> {
  readonly #keysOf: IndexDefinition<T>["keysOf"];
  /** Objects by key, then by their `namespace/name`. */
  readonly #found = new Map<string, Map<string, T> | OnlyObject<T>>();

  constructor({ keysOf }: IndexDefinition<T>) {
    this.#keysOf = keysOf;
  }

  get(key: string): T[] {
    const found = this.#found.get(key);
    if (found instanceof Map) return [...found.values()];
    return found ? [found.object] : [];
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
    for (const key of before === undefined ? [] : this.#keysOf(before))
      if (!keys.includes(key)) this.#remove(key, name);
    if (now !== undefined) for (const key of keys) this.#add(key, name, now);
  }

  #add(key: string, name: string, object: T): void {
    const found = this.#found.get(key);
    if (found instanceof Map) found.set(name, object);
    else if (!found || found.name === name)
      this.#found.set(key, { name: found?.name ?? name, object });
    else this.#found.set(key, new Map<string, T>().set(found.name, found.object).set(name, object));
  }

  #remove(key: string, name: string): void {
    const found = this.#found.get(key);
    if (found instanceof Map) found.delete(name);
    if (found instanceof Map ? found.size === 0 : found?.name === name) this.#found.delete(key);
  }
}
