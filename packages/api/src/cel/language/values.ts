/**
 * CEL values. Strings, bools, doubles, bytes, nulls and lists are native JavaScript values, and
 * ints are bigints. Every other type has a class here. Errors are values too, because `||`
 * continues after an error.
 */
import { type CelType, isSameType } from "./types.ts";

export type Value =
  | boolean
  | bigint
  | number
  | string
  | null
  | Uint8Array
  | readonly Value[]
  | Uint
  | Timestamp
  | Duration
  | TypeValue
  | Optional
  | MapValue
  | ObjectValue
  | OpaqueValue
  | CelError;

export class Uint {
  readonly value: bigint;

  constructor(value: bigint) {
    this.value = value;
  }
}

/** A point in time, in nanoseconds since 1970. */
export class Timestamp {
  readonly nanos: bigint;

  constructor(nanos: bigint) {
    this.nanos = nanos;
  }
}

export class Duration {
  readonly nanos: bigint;

  constructor(nanos: bigint) {
    this.nanos = nanos;
  }
}

export class TypeValue {
  readonly type: CelType;

  constructor(type: CelType) {
    this.type = type;
  }

  /** Types are compared by name only, without their parameters: `type([1]) == list`. */
  equals(other: TypeValue): boolean {
    return (
      this.type.name === other.type.name &&
      isSameType(withoutParams(this.type), withoutParams(other.type))
    );
  }
}

function withoutParams({ kind, name }: CelType): CelType {
  return { kind, name, params: [] };
}

export class Optional {
  static readonly none: Optional = new Optional(undefined);
  readonly value: Value | undefined;

  constructor(value: Value | undefined) {
    this.value = value;
  }
}

export class CelError {
  readonly message: string;

  constructor(message: string) {
    this.message = message;
  }
}

export const NO_OVERLOAD: CelError = new CelError("no such overload");

export abstract class MapValue {
  abstract readonly size: number;
  abstract get(key: Value): Value | undefined;
  abstract keys(): Iterable<Value>;

  has(key: Value): boolean {
    return this.get(key) !== undefined;
  }

  /** The keys and values, if an expression has created the map. */
  madeParts(): readonly Value[] | undefined {
    return undefined;
  }
}

/** An object with a type that declares its fields. */
export abstract class ObjectValue {
  abstract readonly type: CelType;
  /** The field's value, or an error if the type has no such field. */
  abstract get(field: string): Value;
  abstract has(field: string): boolean | CelError;
  /** True if no field is set. */
  abstract readonly isZero: boolean;
  abstract equals(other: ObjectValue): boolean;

  /**
   * Returns a value for hashing. Equal objects must return equal values. Searches are faster if
   * different objects return different values.
   */
  content(): Value {
    return null;
  }

  /** The names and values of the fields, if an expression has created the object. */
  madeParts(): readonly Value[] | undefined {
    return undefined;
  }
}

/** A value of a type that a library defines. */
export abstract class OpaqueValue {
  abstract readonly type: CelType;
  abstract equals(other: OpaqueValue): boolean;
}

type Key = boolean | bigint | string;

/**
 * Returns the map key for a value, or undefined if the value cannot be a key. Equal numbers of
 * different types get the same key.
 */
export function keyOf(value: Value): Key | undefined {
  if (typeof value === "string" || typeof value === "boolean" || typeof value === "bigint")
    return value;
  if (value instanceof Uint) return value.value;
  return typeof value === "number" && Number.isInteger(value) ? BigInt(value) : undefined;
}

/** A map created by an expression. */
export class PlainMap extends MapValue {
  readonly #entries: Map<Key, readonly [Value, Value]>;

  constructor(entries: Map<Key, readonly [Value, Value]>) {
    super();
    this.#entries = entries;
  }

  /** Creates a map. Returns an error for an invalid or a repeated key. */
  static of(entries: Iterable<readonly [Value, Value]>): PlainMap | CelError {
    const made = new Map<Key, readonly [Value, Value]>();
    for (const [key, value] of entries) {
      const known = typeof key === "number" ? undefined : keyOf(key);
      if (known === undefined) return new CelError("unsupported key type");
      if (made.has(known)) return new CelError("Failed with repeated key");
      made.set(known, [key, value]);
    }
    return new PlainMap(made);
  }

  get size(): number {
    return this.#entries.size;
  }

  get(key: Value): Value | undefined {
    const known = keyOf(key);
    return known === undefined ? undefined : this.#entries.get(known)?.[1];
  }

  *keys(): Iterable<Value> {
    for (const [key] of this.#entries.values()) yield key;
  }

  override madeParts(): readonly Value[] {
    const parts: Value[] = [];
    for (const [key, value] of this.#entries.values()) parts.push(key, value);
    return parts;
  }

  /** Adds an entry in place, so the map must not be shared yet. Returns the map, or an error if the key exists. */
  insert(key: Value, value: Value): PlainMap | CelError {
    const known = keyOf(key);
    if (known === undefined) return new CelError("unsupported key type");
    if (this.#entries.has(known))
      return new CelError(`insert failed: key ${String(known)} already exists`);
    this.#entries.set(known, [key, value]);
    return this;
  }
}

/** A list without a meaningful order: Kubernetes' sets, and lists with keys. */
export class UnorderedList extends Array<Value> {
  /** Lists derived from it, for example by `map()`, are plain arrays. */
  static override get [Symbol.species](): ArrayConstructor {
    return Array;
  }

  /** Returns the key that identifies an item. A set has none. */
  keyOf: ((item: Value) => Value) | undefined;

  static with(items: readonly Value[], keyOf?: (item: Value) => Value): UnorderedList {
    const list = new UnorderedList();
    for (const item of items) list.push(item);
    list.keyOf = keyOf;
    return list;
  }
}

export function isList(value: Value): value is readonly Value[] {
  return Array.isArray(value);
}
