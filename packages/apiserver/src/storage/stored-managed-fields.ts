/**
 * Compact storage of managed fields. Otherwise they would be half of every pod in the store's log,
 * and a hundred small objects per pod in memory. Each set of fields is JSON text, compressed with
 * deflate. Pods of the same template have the same sets, which are compressed only once and shared.
 */
import { deflateRawSync, inflateRawSync, type ZlibOptions } from "node:zlib";
import { SharedParts } from "@sagong/api/codec";
import type { ManagedFieldsEntry } from "@sagong/api/gen/meta-v1";

/**
 * Maximum size of the cached texts in each of the cache's two generations. A pod has about 2,000
 * characters.
 */
const LIMIT_CHARACTERS = 1024 * 1024;
/**
 * Maximum size of the compressed keys in the cache of decoded sets. A set needs about ten times the
 * memory of its key.
 */
const LIMIT_COMPRESSED_CHARACTERS = 1024 * 1024;
/** A write does not share the parts of a larger set, because the search would delay other requests. */
const SHARED_CHARACTERS_MAX = 64 * 1024;
/** Minimum length for compression. Shorter texts would not become smaller. */
const DEFLATED_FROM_CHARACTERS = 128;
/** zlib allocates and clears 270 KiB per call by default. Most sets are shorter than this window. */
const DEFLATE_OPTIONS: ZlibOptions = { windowBits: 12, memLevel: 4, chunkSize: 1024 };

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

/**
 * A stored set in memory: its text, or `DEFLATED` and one character per byte. A string needs 200
 * bytes less than an array with its own buffer, and each running pod has its own set.
 */
type SetKey = string;
/** The text of a set never begins with this character. */
const DEFLATED = "\0";

export class StoredManagedFields {
  readonly #keys = new WeakMap<FieldSet, SetKey>();
  readonly #deflated = new GenerationalCache<SetKey>(LIMIT_CHARACTERS);
  readonly #sets = new GenerationalCache<FieldSet>(LIMIT_COMPRESSED_CHARACTERS);
  /** The sets of two running pods differ only in the pods' addresses. */
  #sharedParts: SharedParts | undefined;

  toStored(entries: readonly ManagedFieldsEntry[]): readonly StoredManager[] {
    return entries.map(
      ({ manager, operation, apiVersion, time, fieldsV1 = {}, subresource }): StoredManager => {
        const fields = storedSetOf(this.#keys.get(fieldsV1) ?? this.#encodeFieldSet(fieldsV1));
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

  #encodeFieldSet(set: FieldSet): SetKey {
    const text = JSON.stringify(set);
    const key =
      text.length < DEFLATED_FROM_CHARACTERS
        ? text
        : this.#deflated.get(text, () => keyOf(deflateRawSync(text, DEFLATE_OPTIONS)));
    this.#keys.set(set, key);
    // The server reads its own write at once, and need not parse the set again.
    this.#sets.get(key, () =>
      text.length > SHARED_CHARACTERS_MAX ? set : this.#remember(set, key),
    );
    return key;
  }

  /** Decodes a set. Equal bytes return the same cached value, so it must not be modified. */
  #decodeFieldSet(stored: StoredSet): FieldSet {
    const key = keyOf(stored);
    return this.#sets.get(key, () => {
      const text = typeof stored === "string" ? stored : inflateRawSync(stored).toString("utf8");
      return this.#remember(JSON.parse(text) as FieldSet, key); // Written by `#encodeFieldSet`.
    });
  }

  #remember(set: FieldSet, key: SetKey): FieldSet {
    const shared = (this.#sharedParts ??= new SharedParts()).share(set);
    this.#keys.set(shared, key);
    return shared;
  }
}

function keyOf(stored: StoredSet): SetKey {
  if (typeof stored === "string") return stored;
  const bytes = Buffer.allocUnsafe(DEFLATED.length + stored.length);
  bytes.set(stored, bytes.write(DEFLATED));
  return bytes.toString("latin1");
}

function storedSetOf(key: SetKey): StoredSet {
  return key.startsWith(DEFLATED) ? Buffer.from(key, "latin1").subarray(DEFLATED.length) : key;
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
