/**
 * Objects that mutating policies create: `Object{spec: Object.spec{replicas: 3}}` and
 * `JSONPatch{op: "add", …}` (k8s.io/apiserver/pkg/cel/mutation).
 */
import { jsonOf } from "./json-values.ts";
import type { TypeProvider } from "./language/environment.ts";
import { type CelType, DYN, STRING, structType } from "./language/types.ts";
import { CelError, MapValue, ObjectValue, type Value } from "./language/values.ts";

const PATCH = "JSONPatch";
const TEXTS: readonly string[] = ["from", "op", "path"];

const isObject = (name: string): boolean => name === "Object" || name.startsWith("Object.");

export const MUTATION_TYPES: TypeProvider = {
  find: (name) => (name === PATCH || isObject(name) ? structType(name) : undefined),
  fieldType: (type, field) => {
    if (isObject(type)) return DYN;
    if (type !== PATCH) return undefined;
    return TEXTS.includes(field) ? STRING : field === "value" ? DYN : undefined;
  },
  create: (type, fields) => new ConstructedObject(type, fields),
  constant: () => undefined,
};

class ConstructedObject extends ObjectValue {
  readonly type: CelType;
  readonly fields: ReadonlyMap<string, Value>;

  constructor(type: string, fields: ReadonlyMap<string, Value>) {
    super();
    this.type = structType(type);
    this.fields = fields;
  }

  get isZero(): boolean {
    return this.fields.size === 0;
  }

  get(field: string): Value {
    return this.fields.get(field) ?? new CelError(`no such key: ${field}`);
  }

  has(field: string): boolean {
    return this.fields.has(field);
  }

  override madeParts(): readonly Value[] {
    return [...this.fields.keys(), ...this.fields.values()];
  }

  equals(other: ObjectValue): boolean {
    return this === other;
  }
}

/**
 * Converts the value to JSON. Throws if an object's type does not match its place: an `Object.spec`
 * belongs in `spec`.
 */
export function toCheckedJson(value: Value, place?: string): unknown {
  if (Array.isArray(value)) return value.map((item: Value) => toCheckedJson(item, place));
  if (value instanceof MapValue)
    return Object.fromEntries(
      [...value.keys()].map((key) => [String(jsonOf(key)), toCheckedJson(value.get(key) ?? null)]),
    );
  if (!(value instanceof ConstructedObject)) return jsonOf(value);
  const { name } = value.type;
  if (place !== undefined && name !== place)
    throw new Error(
      `type mismatch: unexpected type name "${name}", expected "${place}", which matches field name path from root Object type`,
    );
  return Object.fromEntries(
    [...value.fields].map(([field, inner]) => [
      field,
      toCheckedJson(inner, isObject(name) ? `${name}.${field}` : undefined),
    ]),
  );
}
