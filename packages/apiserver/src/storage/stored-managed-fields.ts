/**
 * Compact storage of managed fields. Otherwise they would be half of every pod in the store's log,
 * and a hundred small objects per pod in memory. Each set of fields is JSON text, compressed with
 * deflate. Pods of the same template have the same sets, which are compressed only once and shared.
 */
import { deflateRawSync, inflateRawSync } from "node:zlib";
import type { ManagedFieldsEntry } from "@sagong/api/gen/meta-v1";

/**
 * Maximum size of the cached texts in each of the cache's two generations. A pod has about 2,000
 * characters.
 */
const LIMIT_CHARACTERS = 8 * 1024 * 1024;
/**
 * Maximum size of the compressed keys in the cache of decoded sets. A set needs about ten times the
 * memory of its key.
 */
const LIMIT_COMPRESSED_CHARACTERS = 1024 * 1024;
/** Minimum length for compression. Shorter texts would not become smaller. */
const DEFLATED_FROM_CHARACTERS = 128;

type FieldSet = Readonly<Record<string, unknown>>;
/** Short sets are stored as text. */
type StoredSet = string | Uint8Array;

/** An array instead of an object, because field names would be longer than their values. */
export type StoredManager = readonly [
  manager: string | undefined,
  operation: string | undefined,
  apiVersion: string | undefined,
  time: string | undefined,
  fields: StoredSet,
  subresource?: string,
];

export class StoredManagedFields {
  readonly #stored = new WeakMap<FieldSet, StoredSet>();
  readonly #deflated = new GenerationalCache<Uint8Array>(LIMIT_CHARACTERS);
  readonly #sets = new GenerationalCache<FieldSet>(LIMIT_COMPRESSED_CHARACTERS);

  toStored(entries: readonly ManagedFieldsEntry[]): readonly StoredManager[] {
    return entries.map(
      ({ manager, operation, apiVersion, time, fieldsV1 = {}, subresource }): StoredManager => {
        const fields = this.#encodeFieldSet(fieldsV1);
        const entry = [manager, operation, apiVersion, time, fields] as const;
        return subresource ? [...entry, subresource] : entry;
      },
    );
  }

  fromStored(stored: readonly StoredManager[]): readonly ManagedFieldsEntry[] {
    return stored.map(([manager, operation, apiVersion, time, fields, subresource]) => ({
      manager,
      operation,
      apiVersion,
      ...(time ? { time } : {}),
      fieldsType: "FieldsV1",
      fieldsV1: this.#decodeFieldSet(fields),
      ...(subresource ? { subresource } : {}),
    }));
  }

  #encodeFieldSet(set: FieldSet): StoredSet {
    const known = this.#stored.get(set);
    if (known !== undefined) return known;
    const text = JSON.stringify(set);
    const stored =
      text.length < DEFLATED_FROM_CHARACTERS
        ? text
        : // A copy, because zlib returns a part of a buffer of 16 KiB.
          this.#deflated.get(text, () => new Uint8Array(deflateRawSync(text)));
    this.#stored.set(set, stored);
    // The server reads its own write at once, and need not parse the set again.
    this.#sets.get(keyOf(stored), () => set);
    return stored;
  }

  /** Decodes a set. Equal bytes return the same cached value, so it must not be modified. */
  #decodeFieldSet(stored: StoredSet): FieldSet {
    return this.#sets.get(keyOf(stored), () => {
      const text = typeof stored === "string" ? stored : inflateRawSync(stored).toString("utf8");
      const set = JSON.parse(text) as FieldSet; // Written by `#encodeFieldSet`.
      // Copy the bytes, because the given bytes are part of a larger message.
      this.#stored.set(set, typeof stored === "string" ? stored : Uint8Array.from(stored));
      return set;
    });
  }
}

function keyOf(stored: StoredSet): string {
  return typeof stored === "string" ? stored : Buffer.from(stored).toString("latin1");
}

/** A cache with two generations: recently used values, and older ones. */
class GenerationalCache<T> {
  #recent = new Map<string, T>();
  #former = new Map<string, T>();
  #characters = 0;
  readonly #limitCharacters: number;

  constructor(limitCharacters: number) {
    this.#limitCharacters = limitCharacters;
  }

  get(key: string, make: () => T): T {
    const recent = this.#recent.get(key);
    if (recent !== undefined) return recent;
    const value = this.#former.get(key) ?? make();
    this.#recent.set(key, value);
    this.#characters += key.length;
    if (this.#characters > this.#limitCharacters) {
      this.#former = this.#recent;
      this.#recent = new Map();
      this.#characters = 0;
    }
    return value;
  }
}
