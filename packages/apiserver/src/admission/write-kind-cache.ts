/**
 * Caches data per kind of write. A kind of write is one operation on one kind of object, or on one
 * of its subresources.
 */
import type { KindDefinition } from "@sagong/api/kinds";

export interface KindOfWrite {
  readonly kind: KindDefinition;
  readonly operation: string;
  /** The subresource, or undefined for a write to the whole object. */
  readonly subresource: string | undefined;
}

export class WriteKindCache<T> {
  /** A WeakMap, because definitions of custom resources may be replaced. */
  readonly #cache = new WeakMap<KindDefinition, Map<string, T>>();
  readonly #find: (write: KindOfWrite) => T;

  constructor(find: (write: KindOfWrite) => T) {
    this.#find = find;
  }

  of(write: KindOfWrite): T {
    const { kind, operation, subresource } = write;
    let known = this.#cache.get(kind);
    if (!known) {
      known = new Map();
      this.#cache.set(kind, known);
    }
    const name = subresource === undefined ? operation : `${operation} ${subresource}`;
    let found = known.get(name);
    if (found === undefined) {
      found = this.#find(write);
      known.set(name, found);
    }
    return found;
  }
}
