/** Hashes values, so that a search need not compare all pairs. Equal values get the same hash. */
import {
  Duration,
  isList,
  keyOf,
  MapValue,
  ObjectValue,
  Optional,
  Timestamp,
  UnorderedList,
  type Value,
} from "./values.ts";

/** Returns one hash per value. Hashes from different calls cannot be compared. */
export function hashesOf(values: readonly Value[]): readonly number[] {
  const ordered = new Hasher(true);
  const hashes = values.map((value) => ordered.hash(value));
  if (!ordered.hasMetSet) return hashes;
  // A set is equal to a list with its items in any order.
  const unordered = new Hasher(false);
  return values.map((value) => unordered.hash(value));
}

class Hasher {
  hasMetSet = false;
  readonly #isOrdered: boolean;
  readonly #numbers = new Map<unknown, number>();
  /** Cached hashes of lists and maps. A value can contain the same list or map a million times. */
  readonly #known = new Map<Value, number>();

  constructor(isOrdered: boolean) {
    this.#isOrdered = isOrdered;
  }

  hash(value: Value): number {
    const isCollection = isList(value) || value instanceof MapValue;
    const known = isCollection ? this.#known.get(value) : undefined;
    if (known !== undefined) return known;
    const summary = this.#hashKeyOf(value);
    const hash = this.#numbers.get(summary) ?? this.#numbers.size;
    this.#numbers.set(summary, hash);
    if (isCollection) this.#known.set(value, hash);
    return hash;
  }

  #hashKeyOf(value: Value): unknown {
    if (typeof value !== "object") return keyOf(value) ?? value;
    if (isList(value)) {
      this.hasMetSet ||= value instanceof UnorderedList;
      const items = value.map((item) => this.hash(item));
      return `[${(this.#isOrdered ? items : [...new Set(items)].toSorted((a, b) => a - b)).join()}`;
    }
    if (value instanceof MapValue) {
      const entry = (key: Value): string =>
        `${this.hash(key)}:${this.hash(value.get(key) ?? null)}`;
      return `{${Array.from(value.keys(), entry).toSorted().join()}`;
    }
    if (value instanceof ObjectValue) return this.#hashKeyOf(value.content());
    if (value instanceof Optional) return this.#hashKeyOf(value.value ?? null);
    if (value instanceof Timestamp || value instanceof Duration) return value.nanos;
    return value instanceof Uint8Array ? value.join() : keyOf(value);
  }
}
