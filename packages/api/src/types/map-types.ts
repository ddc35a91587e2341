/**
 * Walks an object along its schema and calls `change` for every typed part. Structs and maps are
 * visited before their contents. Scalars with a named type, such as quantities, are visited too.
 * Unchanged parts are not copied.
 */
import { isRecord } from "@sagong/base";
import { isListType, type Schema, type TypeRef } from "../schema/schema.ts";

/** The place of a part, as a linked list. `pathText` formats it for messages. */
export interface TypePath {
  readonly parent: TypePath | undefined;
  readonly step: string | number;
}

export type TypeChange = (typeName: string, value: unknown, at: TypePath | undefined) => unknown;

export interface TypeWalk {
  readonly schema: Schema;
  /** The type of the object. */
  readonly typeName: string;
  /** Skips parts that cannot contain one of these types. Default: nothing is skipped. */
  readonly wanted?: ReadonlySet<string> | undefined;
  /**
   * An object of the same type that has already been processed. Parts that the new object shares
   * with it are skipped.
   */
  readonly done?: object | undefined;
  /** Whether fields are visited in the schema's order. Default: in the object's order. */
  readonly isOrdered?: boolean;
}

export function mapTypes<T extends object>(walk: TypeWalk, object: T, change: TypeChange): T {
  const { typeName, done } = walk;
  return new TypeMapper(walk, change).mapValue(typeName, object, { at: undefined, done }) as T; // `change` keeps the type.
}

/** Returns the type name that is passed to `change` for a map with values of this type. */
export function mapTypeNameOf(typeName: string): string {
  return `map of ${typeName}`;
}

/** The path as text, for example `spec.containers[0].image`. */
export function pathText(at: TypePath | undefined): string {
  if (at === undefined) return "";
  const before = pathText(at.parent);
  if (typeof at.step === "number") return `${before}[${at.step}]`;
  return before === "" ? at.step : `${before}.${at.step}`;
}

class TypeMapper {
  readonly #schema: Schema;
  readonly #wanted: ReadonlySet<string> | undefined;
  readonly #isOrdered: boolean;
  readonly #change: TypeChange;

  constructor({ schema, wanted, isOrdered = false }: TypeWalk, change: TypeChange) {
    this.#isOrdered = isOrdered;
    this.#schema = schema;
    this.#wanted = wanted;
    this.#change = change;
  }

  mapValue(type: TypeRef, value: unknown, where: WalkPosition): unknown {
    if (value === where.done) return value;
    if (typeof type !== "string")
      return isListType(type)
        ? this.#mapListItems(type[0], value, where)
        : this.#mapMapValues(type["*"], value, where);
    const message = this.#change(type, value, where.at);
    if (!isRecord(message)) return message;
    let changed: Record<string, unknown> | undefined;
    const fields = this.#schema.fieldsLeadingTo(type, this.#wanted);
    if (fields.size === 0) return message;
    // An object has few of its type's fields, and looking for a missing field is slow.
    for (const key of this.#isOrdered ? [...fields.keys()] : Object.keys(message)) {
      const fieldType = fields.get(key);
      if (fieldType === undefined) continue;
      const inner = message[key];
      if (inner === undefined) continue;
      const next = this.mapValue(fieldType, inner, childPosition(where, key));
      if (next !== inner) (changed ??= { ...message })[key] = next;
    }
    return changed ?? message;
  }

  #mapListItems(type: TypeRef, value: unknown, where: WalkPosition): unknown {
    if (!Array.isArray(value)) return value;
    const list: readonly unknown[] = value;
    let changed: unknown[] | undefined;
    for (let i = 0; i < list.length; i++) {
      const item = list[i];
      const next = this.mapValue(type, item, childPosition(where, i));
      if (next !== item) (changed ??= [...list])[i] = next;
    }
    return changed ?? list;
  }

  #mapMapValues(type: TypeRef, value: unknown, where: WalkPosition): unknown {
    if (!isRecord(value)) return value;
    const map =
      typeof type === "string" ? this.#change(mapTypeNameOf(type), value, where.at) : value;
    if (!isRecord(map)) return map;
    let changed: Record<string, unknown> | undefined;
    for (const key of Object.keys(map)) {
      const inner = map[key];
      const next = this.mapValue(type, inner, childPosition(where, key));
      if (next !== inner) (changed ??= { ...map })[key] = next;
    }
    return changed ?? map;
  }
}

interface WalkPosition {
  readonly at: TypePath | undefined;
  /** The same place in the object that has already been processed. */
  readonly done: unknown;
}

function childPosition({ at, done }: WalkPosition, step: string | number): WalkPosition {
  // Indexing a scalar gives undefined.
  const parts = done as Readonly<Record<string | number, unknown>> | null | undefined;
  return { at: { parent: at, step }, done: parts?.[step] };
}
