/**
 * A shape describes which parts of a type can have different owners: struct fields, map entries,
 * items of keyed lists, and set values. Everything else is owned as a whole. Shapes are built on
 * demand from the schema's markers, only as deep as the objects go.
 */
import { compareText, isRecord } from "@sagong/base";
import {
  type FieldFacts,
  isListType,
  type Schema,
  type TypeFacts,
  type TypeRef,
} from "../schema/schema.ts";
import { fieldStep } from "./path-element.ts";

export type FieldShape =
  /** Scalars, and types that Kubernetes calls atomic. */
  | { readonly type: "whole" }
  | StructShape
  | { readonly type: "map"; readonly items: FieldShape }
  | { readonly type: "set" }
  | { readonly type: "keyed"; readonly keys: readonly string[]; readonly items: FieldShape }
  /** A value without a schema. Each map entry has its own owner, but a list is owned as a whole. */
  | { readonly type: "any" };

export interface StructShape {
  readonly type: "struct";
  /** All fields, sorted by name. */
  readonly fields: readonly StructField[];
  readonly byName: ReadonlyMap<string, StructField>;
  /**
   * Returns the shape of a field that is not in `fields`, or undefined if that field has no owner.
   * Custom resources can have such fields (`x-kubernetes-preserve-unknown-fields`).
   */
  readonly unlisted?: ((name: string) => FieldShape | undefined) | undefined;
}

export interface StructField {
  readonly name: string;
  readonly step: string;
  readonly shape: FieldShape;
  /**
   * True if Go includes this struct in every object, even if the client omits it. No manager owns
   * the presence of such a struct.
   */
  readonly isAlwaysThere: boolean;
  /**
   * True if the schema does not list the field. A manager owns the field's presence, as with a map
   * entry.
   */
  readonly isUnlisted?: boolean;
}

export const WHOLE: FieldShape = { type: "whole" };
const ANY: FieldShape = { type: "any" };
const ANY_MAP: FieldShape = { type: "map", items: ANY };

/**
 * Returns a value's shape. For schemaless types and unlisted fields, the shape depends on the
 * value. To compare two versions, pass both values.
 */
export function shapeOfValue(shape: FieldShape, value: unknown, other?: unknown): FieldShape {
  if (shape.type === "struct" && shape.unlisted) return withUnlistedFields(shape, [value, other]);
  if (shape.type !== "any") return shape;
  return isRecord(value) ? ANY_MAP : WHOLE;
}

/** Returns the struct, extended by the fields that occur only in the values. */
function withUnlistedFields(struct: StructShape, values: readonly unknown[]): StructShape {
  const { byName, fields, unlisted } = struct;
  const names = new Set(values.flatMap((value) => (isRecord(value) ? Object.keys(value) : [])));
  const found = [...names].flatMap((name): readonly StructField[] => {
    const shape = byName.has(name) ? undefined : unlisted?.(name);
    if (!shape) return [];
    return [{ name, step: fieldStep(name), shape, isAlwaysThere: false, isUnlisted: true }];
  });
  if (found.length === 0) return struct;
  const all = [...fields, ...found].toSorted((a, b) => compareText(a.name, b.name));
  return new LazyStructShape(() => all);
}

/** Optional structs that are not pointers in Go. */
const VALUES = new Set([
  "daemonEndpoints",
  "loadBalancer",
  "metadata",
  "nodeInfo",
  "source",
  "spec",
  "status",
  "strategy",
  "updateStrategy",
]);

export class FieldShapes {
  readonly #schema: Schema;
  /** Keyed by the type's facts, because a type name can get a new definition. */
  readonly #known = new WeakMap<TypeFacts, FieldShape>();

  constructor(schema: Schema) {
    this.#schema = schema;
  }

  /**
   * Returns the shape of a kind's type. Without `typeName`, returns the shape of a schemaless
   * custom resource.
   */
  ofObject(typeName: string | undefined): StructShape {
    const shape = typeName === undefined ? undefined : this.ofType(typeName);
    if (shape?.type === "struct") return shape;
    const metadata = this.ofType("io.k8s.apimachinery.pkg.apis.meta.v1.ObjectMeta");
    const fields = [
      ["metadata", metadata] as const,
      ["spec", ANY] as const,
      ["status", ANY] as const,
    ];
    return new LazyStructShape(() =>
      fields.map(([name, inner]) => ({
        name,
        step: fieldStep(name),
        shape: inner,
        isAlwaysThere: name === "metadata",
      })),
    );
  }

  /** The shape of a type by its full name, or of a scalar. */
  ofType(name: string): FieldShape {
    const facts = this.#schema.typeOf(name);
    if (!facts) return WHOLE;
    const shape = this.#known.get(facts) ?? this.#buildShape(facts);
    this.#known.set(facts, shape);
    return shape;
  }

  #buildShape(facts: TypeFacts): FieldShape {
    if (facts.type === "object" || facts.type === "any") return ANY;
    if (!facts.fields || facts.mapType === "atomic") return WHOLE;
    // Types can refer to themselves, so the fields are read on demand.
    return new LazyStructShape(
      () =>
        Object.entries(facts.fields ?? {}).map(([field, about]) => ({
          name: field,
          step: fieldStep(field),
          shape: this.#shapeOfField(about),
          isAlwaysThere:
            (about.required ?? VALUES.has(field)) &&
            (typeof about.type !== "string" ||
              this.#schema.typeOf(about.type)?.fields !== undefined),
        })),
      facts.isOpen ? () => ANY : undefined,
    );
  }

  #shapeOfField({ type, mapType, listType, listMapKeys }: FieldFacts): FieldShape {
    if (mapType === "atomic") return WHOLE;
    if (!isListType(type)) return this.#shapeOfTypeRef(type);
    if (listType === "set") return { type: "set" };
    if (listType !== "map") return WHOLE;
    return { type: "keyed", keys: listMapKeys ?? [], items: this.#shapeOfTypeRef(type[0]) };
  }

  #shapeOfTypeRef(type: TypeRef): FieldShape {
    if (typeof type === "string") return this.ofType(type);
    return isListType(type) ? WHOLE : { type: "map", items: this.#shapeOfTypeRef(type["*"]) };
  }
}

class LazyStructShape implements StructShape {
  readonly type = "struct";
  readonly unlisted: StructShape["unlisted"];
  readonly #find: () => readonly StructField[];
  #fields: readonly StructField[] | undefined;
  #byName: ReadonlyMap<string, StructField> | undefined;

  constructor(find: () => readonly StructField[], unlisted?: StructShape["unlisted"]) {
    this.#find = find;
    this.unlisted = unlisted;
  }

  get fields(): readonly StructField[] {
    return (this.#fields ??= this.#find());
  }

  get byName(): ReadonlyMap<string, StructField> {
    return (this.#byName ??= new Map(this.fields.map((field) => [field.name, field])));
  }
}

/**
 * Returns a copy of the struct. For each field, `change` can replace the shape or remove the field.
 */
export function changeFieldShapes(
  struct: StructShape,
  change: (field: Pick<StructField, "name" | "shape">) => FieldShape | undefined,
): StructShape {
  const { unlisted } = struct;
  return new LazyStructShape(
    () =>
      struct.fields.flatMap((field) => {
        const shape = change(field);
        return shape ? [{ ...field, shape }] : [];
      }),
    unlisted &&
      ((name) => {
        const shape = struct.byName.has(name) ? undefined : unlisted(name);
        return shape && change({ name, shape });
      }),
  );
}
