/** The objects of an informer by `namespace/name`, with their indexes. Pure. */
import { type IndexDefinition, ObjectIndex } from "./object-index.ts";

export class ObjectStore<T> {
  #objects = new Map<string, T>();
  readonly #indexes = new Map<IndexDefinition<T>, ObjectIndex<T>>();

  get size(): number {
    return this.#objects.size;
  }

  get(name: string): T | undefined {
    return this.#objects.get(name);
  }

  list(): T[] {
    return [...this.#objects.values()];
  }

  /**
   * Returns the index, and creates it on the first call. `definition` must be a module-level
   * constant.
   */
  index(definition: IndexDefinition<T>): Pick<ObjectIndex<T>, "get" | "has" | "keys"> {
    return this.#indexes.getOrInsertComputed(definition, () => {
      const index = new ObjectIndex(definition);
      for (const [name, object] of this.#objects) index.change(name, object, undefined);
      return index;
    });
  }

  /** Updates an object, and returns its previous state. `now` is undefined if it was deleted. */
  change(name: string, now: T | undefined): T | undefined {
    const before = this.#objects.get(name);
    if (now === undefined) this.#objects.delete(name);
    else this.#objects.set(name, now);
    for (const index of this.#indexes.values()) index.change(name, now, before);
    return before;
  }

  /** Replaces all objects, and returns the previous ones. */
  replace(fresh: Map<string, T>): ReadonlyMap<string, T> {
    const old = this.#objects;
    this.#objects = fresh;
    const indexes = [...this.#indexes.values()];
    for (const [name, before] of old) {
      const now = fresh.get(name);
      if (now !== before) for (const index of indexes) index.change(name, now, before);
    }
    for (const [name, now] of fresh)
      if (!old.has(name)) for (const index of indexes) index.change(name, now, undefined);
    return old;
  }
}
