/**
 * Caches data derived from an object, by name. The first caller computes the data, which lives as
 * long as the object.
 */
export class Memo<Source extends object, Made> {
  readonly #made = new WeakMap<Source, Map<string, Made>>();

  /** `make` must always return equal results for the same name. */
  of(source: Source, name: string, make: () => Made): Made {
    let byName = this.#made.get(source);
    if (!byName) {
      byName = new Map();
      this.#made.set(source, byName);
    }
    let made = byName.get(name);
    if (made === undefined) {
      made = make();
      byName.set(name, made);
    }
    return made;
  }
}
