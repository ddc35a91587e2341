/** The layout of a type's protobuf message: which field has which number. */
import { addToGroup } from "@sagong/base";
import type { FieldFacts, Schema } from "../schema/schema.ts";

export interface LayoutField {
  readonly name: string;
  readonly facts: FieldFacts;
}

export interface MessageLayout {
  readonly byNumber: ReadonlyMap<number, LayoutField>;
  /** Numbers of the message's own fields, by JSON name. */
  readonly numbers: ReadonlyMap<string, number>;
  /** Nested messages whose fields are inlined into this object in JSON, by field number. */
  readonly dissolved: ReadonlyMap<number, MessageLayout>;
  /** Maps the JSON name of each inlined field to the field number of its nested message. */
  readonly dissolvedIn: ReadonlyMap<string, number>;
}

const LAYOUTS = new WeakMap<Schema, Map<string, MessageLayout>>();

/** The layout, or undefined if the type has no protobuf message. */
export function layoutOf(schema: Schema, typeName: string): MessageLayout | undefined {
  let layouts = LAYOUTS.get(schema);
  if (!layouts) LAYOUTS.set(schema, (layouts = new Map()));
  const known = layouts.get(typeName);
  if (known) return known;
  const facts = schema.typeOf(typeName);
  // An object without fields is a message too, because its presence is meaningful.
  const fields = facts?.fields ?? (facts?.type === "object" ? {} : undefined);
  if (!fields) return undefined;
  const placed = Object.entries(fields).flatMap(([name, field]) => {
    const { proto } = field;
    if (proto === undefined) return [];
    return [{ name, facts: field, path: typeof proto === "number" ? [proto] : proto }];
  });
  const layout = buildLayout(placed);
  layouts.set(typeName, layout);
  return layout;
}

interface FieldWithPath extends LayoutField {
  readonly path: readonly number[];
}

function buildLayout(fields: readonly FieldWithPath[]): MessageLayout {
  const byNumber = new Map<number, LayoutField>();
  const numbers = new Map<string, number>();
  const dissolvedIn = new Map<string, number>();
  const inner = new Map<number, FieldWithPath[]>();
  for (const { name, facts, path } of fields) {
    const [number = 0, ...rest] = path;
    if (rest.length === 0) {
      byNumber.set(number, { name, facts });
      numbers.set(name, number);
      continue;
    }
    dissolvedIn.set(name, number);
    addToGroup(inner, number, { name, facts, path: rest });
  }
  const dissolved = new Map([...inner].map(([number, own]) => [number, buildLayout(own)]));
  return { byNumber, numbers, dissolved, dissolvedIn };
}

const JSON_SCHEMA_PROPS =
  "io.k8s.apiextensions-apiserver.pkg.apis.apiextensions.v1.JSONSchemaProps";

/** Field numbers of the apiextensions types that hold either a schema or something else. */
export interface AlternativeLayout {
  readonly schema: number;
  readonly schemaType: string;
  readonly allows?: number;
  readonly items?: number;
  readonly itemType?: string;
}

export const ALTERNATIVES: ReadonlyMap<string, AlternativeLayout> = new Map([
  [
    "JSONSchemaPropsOrArray",
    { schema: 1, schemaType: JSON_SCHEMA_PROPS, items: 2, itemType: JSON_SCHEMA_PROPS },
  ],
  ["JSONSchemaPropsOrBool", { schema: 2, schemaType: JSON_SCHEMA_PROPS, allows: 1 }],
  [
    "JSONSchemaPropsOrStringArray",
    { schema: 1, schemaType: JSON_SCHEMA_PROPS, items: 2, itemType: "string" },
  ],
]);

/**
 * The last part of a type name: `Time` for `io.k8s.apimachinery.pkg.apis.meta.v1.Time`. Identifies
 * types that are scalars in JSON.
 */
export function shortName(typeName: string): string {
  return typeName.slice(typeName.lastIndexOf(".") + 1);
}
