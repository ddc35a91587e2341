/** The keys of a cache's objects by the value of one field, such as the node of a pod. */
import type { CachedObject } from "./cached-object.ts";
import type { Field } from "./object-packer.ts";

export class FieldIndex {
  readonly field: Field;
  readonly #keys = new Map<string, Set<string>>();

  constructor(field: Field, objects: ReadonlyMap<string, CachedObject>) {
    this.field = field;
    for (const [key, object] of objects) this.update(key, undefined, object);
  }

  /** The sorted keys with this value that come after the key `after`. */
  find(value: string, after: string = ""): string[] {
    return [...(this.#keys.get(value) ?? [])].filter((key) => key > after).toSorted();
  }

  update(key: string, before: CachedObject | undefined, now: CachedObject | undefined): void {
    const [was, is] = [before?.readField(this.field), now?.readField(this.field)];
    if (was === is) return;
    if (is !== undefined) this.#keys.set(is, (this.#keys.get(is) ?? new Set<string>()).add(key));
    if (was === undefined) return;
    const keys = this.#keys.get(was);
    keys?.delete(key);
    if (keys?.size === 0) this.#keys.delete(was);
  }
}
