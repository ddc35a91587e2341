/**
 * Finds the number of a header field by name and value, or by name alone. Names and values are used
 * directly as keys, because V8 caches their hashes.
 */
import type { HeaderField } from "./header-field.ts";

interface NameIndexEntry {
  /** The number of the field that was added last. */
  newest: number;
  readonly values: Map<string, number>;
}

export class FieldIndex {
  readonly #names = new Map<string, NameIndexEntry>();

  of({ name, value }: HeaderField): number | undefined {
    return this.#names.get(name)?.values.get(value);
  }

  findName(name: string): number | undefined {
    return this.#names.get(name)?.newest;
  }

  set({ name, value }: HeaderField, number: number): void {
    const known = this.#names.get(name);
    if (known) {
      known.newest = number;
      known.values.set(value, number);
    } else this.#names.set(name, { newest: number, values: new Map([[value, number]]) });
  }

  /** Removes a field. Has no effect if it has another number by now. */
  forget({ name, value }: HeaderField, number: number): void {
    const known = this.#names.get(name);
    if (!known) return;
    if (known.values.get(value) === number) known.values.delete(value);
    // Fields are removed oldest first, so a name's newest field is the last to go.
    if (known.newest === number) this.#names.delete(name);
  }
}
