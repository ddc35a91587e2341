/**
 * The types of the Kubernetes API as tables: fields, protobuf numbers, and markers for lists and
 * patches. Generic code (decoding, patching, OpenAPI) works with these tables. Custom resources add
 * tables of the same form (`server-schema.ts`).
 */

/** A named type or scalar, a list of a type, or a map from strings to a type. */
export type TypeRef = string | readonly [TypeRef] | { readonly "*": TypeRef };

export function isListType(type: TypeRef): type is readonly [TypeRef] {
  return Array.isArray(type);
}

export interface FieldFacts {
  readonly type: TypeRef;
  readonly required?: boolean;
  /** True if 0, "" and false must be kept: the field is a pointer in Go, or is always written. */
  readonly keepsZero?: boolean;
  /** True for an optional field that Go always writes, because it is a struct and not a pointer. */
  readonly isStruct?: boolean;
  /**
   * Whether OpenAPI lists the field as required. Set only if the answer differs from `required`.
   */
  readonly openapi?: "optional" | "required";
  /**
   * The protobuf field number. If the field is in nested messages that JSON inlines, this is a list
   * of numbers, starting at the outermost message.
   */
  readonly proto?: number | readonly number[];
  readonly listType?: "atomic" | "set" | "map";
  readonly listMapKeys?: readonly string[];
  readonly mapType?: "atomic" | "granular";
  /** `merge`, `replace` or `retainKeys`, separated by commas. */
  readonly patchStrategy?: string;
  readonly patchMergeKey?: string;
  /** The feature gates that Kubernetes' source names for the field, separated by commas. */
  readonly gate?: string;
  /** The release whose import added the field to an existing type, such as "1.37". */
  readonly since?: string;
}

export interface TypeFacts {
  /** Undefined if the type is a scalar in JSON. */
  readonly fields?: Readonly<Record<string, FieldFacts>>;
  readonly type?: string;
  readonly format?: string;
  readonly mapType?: "atomic" | "granular";
  /** True if objects may have fields that are not in `fields`. */
  readonly isOpen?: boolean;
  readonly gvk?: readonly (readonly [group: string, version: string, kind: string])[];
}

export interface ResourceFacts {
  readonly group: string;
  readonly version: string;
  readonly resource: string;
  readonly subresource?: string;
  readonly namespaced: boolean;
  readonly kind: string;
  readonly kindGroup?: string;
  readonly kindVersion?: string;
  readonly verbs: readonly string[];
  readonly shortNames?: readonly string[];
  readonly categories?: readonly string[];
}

export interface SchemaFacts {
  readonly kubernetes: string;
  readonly resources: readonly ResourceFacts[];
  readonly types: Readonly<Record<string, TypeFacts>>;
}

export type FieldTypes = ReadonlyMap<string, TypeRef>;

/** Kinds that every group has. Clients use them with the version of any group. */
const COMMON: ReadonlyMap<string, string> = new Map([
  ["DeleteOptions", "io.k8s.apimachinery.pkg.apis.meta.v1.DeleteOptions"],
]);

interface KindType {
  readonly group: string;
  readonly version: string;
  readonly name: string;
}

export class Schema {
  readonly facts: SchemaFacts;
  /** By the kind's name. Each write needs a dozen lookups, and a combined key would cost more than the lookup. */
  readonly #byKind = new Map<string, KindType[]>();
  readonly #towards = new Map<ReadonlySet<string> | undefined, Map<string, FieldTypes>>();

  constructor(facts: SchemaFacts, types: SchemaFacts["types"] = facts.types) {
    this.facts = facts;
    this.index(Object.entries(types));
  }

  /** Rebuilds the lookup by kind from these types, and clears the caches. */
  protected index(types: readonly (readonly [name: string, facts: TypeFacts])[]): void {
    this.#byKind.clear();
    this.#towards.clear();
    for (const [name, { gvk }] of types) {
      for (const [group, version, kind] of gvk ?? []) {
        this.#byKind.getOrInsert(kind, []).push({ group, version, name });
      }
    }
  }

  typeOf(name: string): TypeFacts | undefined {
    return this.facts.types[name];
  }

  /**
   * Returns the fields of a type that lead to one of the `wanted` types. By default, every named
   * type is wanted. Object walkers can skip all other fields, which are mostly plain text.
   */
  fieldsLeadingTo(typeName: string, wanted?: ReadonlySet<string>): FieldTypes {
    const before = this.#towards.get(wanted)?.get(typeName);
    if (before) return before;
    const known = this.#towards.getOrInsertComputed(wanted, () => new Map());
    const leading = Object.entries(this.typeOf(typeName)?.fields ?? {})
      .filter(([, { type }]) => this.#reaches(type, { wanted, seen: new Set() }))
      .map(([name, { type }]) => [name, type] as const);
    const fields = new Map(leading);
    known.set(typeName, fields);
    return fields;
  }

  /**
   * Whether the type leads to a wanted one. `seen` prevents endless recursion for types that refer
   * to themselves.
   */
  #reaches(
    type: TypeRef,
    search: { readonly wanted: ReadonlySet<string> | undefined; readonly seen: Set<string> },
  ): boolean {
    if (typeof type !== "string")
      return this.#reaches(isListType(type) ? type[0] : type["*"], search);
    const { wanted, seen } = search;
    const facts = this.typeOf(type);
    if (!facts || seen.has(type)) return false;
    if (!wanted || wanted.has(type)) return true;
    seen.add(type);
    return Object.values(facts.fields ?? {}).some((field) => this.#reaches(field.type, search));
  }

  /** The type's full name. Undefined if the kind is unknown. */
  typeNameOf(kind: {
    readonly group: string;
    readonly version: string;
    readonly kind: string;
  }): string | undefined {
    const { group, version } = kind;
    const types = this.#byKind.get(kind.kind);
    const found = types?.find((one) => one.group === group && one.version === version);
    return found?.name ?? COMMON.get(kind.kind);
  }
}
