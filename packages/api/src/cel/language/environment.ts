/**
 * The variables, functions, macros and types that an expression can use. Immutable: `extend()`
 * returns a new environment.
 */
import type { Overload } from "./functions.ts";
import type { Macro } from "./macros.ts";
import type { CelType } from "./types.ts";
import type { Value } from "./values.ts";

export interface Environment {
  readonly variables: ReadonlyMap<string, Variable>;
  readonly functions: ReadonlyMap<string, readonly Overload[]>;
  readonly macros: readonly Macro[];
  readonly types: TypeProvider;
  /** The namespace in which names are looked up first, for example `a.b`. */
  readonly container: string;
  /** Whether all elements of a list must have the same type. If so, `[1, "a"]` is an error. */
  readonly isHomogeneous: boolean;
}

export interface Variable {
  readonly type: CelType;
  /** The maximum size of the variable's value, or undefined if unknown. */
  readonly shape?: Shape | undefined;
}

/** Maximum sizes from a schema. */
export interface Shape {
  /** Maximum number of characters, entries or items. */
  readonly maxSize: number;
  /** The shape of a declared field, for objects. */
  field(name: string): Shape | undefined;
  readonly items?: Shape | undefined;
  readonly keys?: Shape | undefined;
}

/** Object types with declared fields, which an expression can read and create. */
export interface TypeProvider {
  /** Finds a type by its full name. */
  find(name: string): CelType | undefined;
  /** The field's type, or undefined if the type has no such field. */
  fieldType(type: string, field: string): CelType | undefined;
  create(type: string, fields: ReadonlyMap<string, Value>): Value;
  /** The value of an enumeration constant. */
  constant(name: string): Value | undefined;
}

export const NO_TYPES: TypeProvider = {
  find: () => undefined,
  fieldType: () => undefined,
  create: () => null,
  constant: () => undefined,
};

export interface Extension {
  readonly variables?: Readonly<Record<string, Variable>>;
  readonly functions?: readonly Overload[];
  readonly macros?: readonly Macro[];
  readonly types?: TypeProvider;
  readonly container?: string;
  readonly isHomogeneous?: boolean;
}

const EMPTY: Environment = {
  variables: new Map(),
  functions: new Map(),
  macros: [],
  types: NO_TYPES,
  container: "",
  isHomogeneous: false,
};

/** Returns `base` with additional names. Everything in `base` stays available. */
export function extend(base: Environment = EMPTY, extension: Extension): Environment {
  const { variables = {}, functions = [], macros = [], types, ...others } = extension;
  const byName = functions.length === 0 ? base.functions : new Map(base.functions);
  if (byName instanceof Map)
    for (const one of functions) byName.set(one.name, [...(byName.get(one.name) ?? []), one]);
  return {
    ...base,
    ...others,
    functions: byName,
    types: types ? combineTypeProviders(types, base.types) : base.types,
    variables: new Map([...base.variables, ...Object.entries(variables)]),
    macros: macros.length === 0 ? base.macros : [...base.macros, ...macros],
  };
}

/** Combines two type providers. The first one has priority. */
export function combineTypeProviders(first: TypeProvider, second: TypeProvider): TypeProvider {
  return {
    find: (name) => first.find(name) ?? second.find(name),
    fieldType: (type, field) => first.fieldType(type, field) ?? second.fieldType(type, field),
    create: (type, fields) => (first.find(type) ? first : second).create(type, fields),
    constant: (name) => {
      const value = first.constant(name); // The constant may be null.
      return value === undefined ? second.constant(name) : value;
    },
  };
}
