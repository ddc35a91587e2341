/** Object types declared as a table of fields, for example for the device or the request in an expression. */
import { NO_TYPES, type TypeProvider } from "./language/environment.ts";
import { type CelType, parseType, structType } from "./language/types.ts";
import { CelError, ObjectValue, type Value } from "./language/values.ts";

/**
 * Maps each type name to its fields. A field's type is written as in function signatures, or names
 * another declared type.
 */
export type Declarations = Readonly<Record<string, Readonly<Record<string, string>>>>;

export function createTypeProvider(declarations: Declarations): TypeProvider {
  const find = (name: string): CelType | undefined =>
    Object.hasOwn(declarations, name) ? structType(name) : undefined;
  return {
    ...NO_TYPES,
    find,
    fieldType: (type, field) => {
      const fields = declarations[type];
      const text = fields && Object.hasOwn(fields, field) ? fields[field] : undefined;
      return text === undefined ? undefined : (find(text) ?? parseType(text));
    },
  };
}

/** An object of a declared type. Missing fields count as not set. */
export class DeclaredObject extends ObjectValue {
  readonly type: CelType;
  readonly #fields: Readonly<Record<string, Value | undefined>>;

  constructor(type: string, fields: Readonly<Record<string, Value | undefined>>) {
    super();
    this.type = structType(type);
    this.#fields = fields;
  }

  get isZero(): boolean {
    return Object.keys(this.#fields).every((name) => !this.has(name));
  }

  get(field: string): Value {
    const value = Object.hasOwn(this.#fields, field) ? this.#fields[field] : undefined;
    return value === undefined ? new CelError(`no such key: ${field}`) : value;
  }

  has(field: string): boolean {
    return Object.hasOwn(this.#fields, field) && this.#fields[field] !== undefined;
  }

  equals(other: ObjectValue): boolean {
    return this === other;
  }
}
