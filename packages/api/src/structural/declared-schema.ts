/**
 * Converts a schema to CEL types with maximum sizes. This allows type checks and cost estimates
 * before any object exists (k8s.io/apiserver/pkg/cel/common/schemas.go).
 */
import { NO_TYPES, type Shape, type TypeProvider } from "../cel/language/environment.ts";
import {
  BOOL,
  BYTES,
  type CelType,
  DOUBLE,
  DURATION,
  DYN,
  INT,
  listOf,
  mapOf,
  STRING,
  structType,
  TIMESTAMP,
} from "../cel/language/types.ts";
import type { JSONSchemaProps } from "./json-schema-props.ts";
import { hasDefault, type StructuralNode, structuralNode } from "./structural-node.ts";

export interface DeclaredSchema extends Shape {
  readonly type: CelType;
  readonly node: StructuralNode;
  /** Minimum size of a value in bytes of JSON. Limits how many values fit into a request. */
  readonly minBytes: number;
  /** The fields of an object, by their names in expressions. */
  readonly fields: ReadonlyMap<string, DeclaredField>;
  readonly items?: DeclaredSchema | undefined;
}

export interface DeclaredField {
  readonly name: string;
  readonly schema: DeclaredSchema;
}

const RESERVED_WORDS = new Set(
  "true false null in as break const continue else for function if import let loop package namespace return var void while".split(
    " ",
  ),
);
const NAME_ESCAPES: Readonly<Record<string, string>> = {
  __: "__underscores__",
  ".": "__dot__",
  "-": "__dash__",
  "/": "__slash__",
};

/** Maximum size of a request (MaxRequestSizeBytes). */
export const MAX_REQUEST_BYTES: number = 3 * 1024 * 1024;
const MAX_TEXT = MAX_REQUEST_BYTES - 2;
const NO_FIELDS: ReadonlyMap<string, DeclaredField> = new Map();

/**
 * Converts the schema to CEL types. Returns undefined if expressions cannot see such values. `name`
 * names the type and prefixes the names of its fields' types.
 */
export function declaredSchema(
  node: StructuralNode,
  name: string,
  isRoot: boolean,
): DeclaredSchema | undefined {
  const { props } = node;
  const { maxLength } = props;
  // Maximum size 0, because comparing numbers costs no more than reading them.
  const scalar = (type: CelType, minBytes: number, maxSize = 0): DeclaredSchema => ({
    type,
    node,
    minBytes,
    maxSize,
    fields: NO_FIELDS,
    field: () => undefined,
  });
  if (props["x-kubernetes-int-or-string"])
    return scalar(DYN, 1, maxLength === undefined ? MAX_TEXT : maxLength * 4);
  switch (props.type) {
    case "array":
      return declaredList(node, name);
    case "object":
      return declaredObject(isRoot ? withMetadataFields(node) : node, name);
    case "string":
      return declaredString(node, scalar);
    case "boolean":
      return scalar(BOOL, 4);
    case "number":
      return scalar(DOUBLE, 1);
    case "integer":
      return scalar(INT, 1);
    default:
      return undefined;
  }
}

type Scalar = (type: CelType, minBytes: number, maxSize?: number) => DeclaredSchema;

/**
 * Times and durations have a fixed maximum length. Other strings are limited by the schema, or by
 * the size of a request.
 */
function declaredString({ props }: StructuralNode, scalar: Scalar): DeclaredSchema {
  const { maxLength, enum: values = [] } = props;
  switch (props.format) {
    case "byte":
      return scalar(BYTES, 2, maxLength ?? MAX_TEXT);
    case "duration":
      return scalar(DURATION, 3, 32);
    case "date":
      return scalar(TIMESTAMP, 12, 12);
    case "date-time":
      return scalar(TIMESTAMP, 21, 32);
    default:
  }
  // A character can have up to four bytes.
  if (maxLength !== undefined) return scalar(STRING, 2, maxLength * 4);
  if (values.length === 0) return scalar(STRING, 2, MAX_TEXT);
  return scalar(STRING, 2, Math.max(...values.map((one) => String(one).length)));
}

function declaredList(node: StructuralNode, name: string): DeclaredSchema | undefined {
  const items = node.items && declaredSchema(node.items, `${name}.@idx`, node.items.isEmbedded);
  if (!items) return undefined;
  const most = node.props.maxItems ?? Math.floor(MAX_TEXT / (items.minBytes + 1));
  return declaredContainer(node, listOf(items.type), { items, maxSize: most });
}

/**
 * Map keys cost nothing in an estimate, as in Kubernetes. A schema cannot limit their length, so
 * any rule that matches keys would otherwise be too expensive.
 */
const KEYS: Shape = { maxSize: 0, field: () => undefined };

function declaredContainer(
  node: StructuralNode,
  type: CelType,
  { items, maxSize }: { readonly items: DeclaredSchema; readonly maxSize: number },
): DeclaredSchema {
  return { type, node, minBytes: 2, maxSize, items, fields: NO_FIELDS, field: () => items };
}

function declaredObject(node: StructuralNode, name: string): DeclaredSchema | undefined {
  const { additional, props } = node;
  if (additional && props.additionalProperties !== true) {
    const items = declaredSchema(additional, `${name}.@elem`, additional.isEmbedded);
    if (!items) return undefined;
    const most = props.maxProperties ?? Math.floor(MAX_TEXT / (items.minBytes + 6));
    const map = declaredContainer(node, mapOf(STRING, items.type), { items, maxSize: most });
    return { ...map, keys: KEYS };
  }
  const fields = new Map<string, DeclaredField>();
  let minBytes = 2;
  for (const [field, inner] of node.properties) {
    const schema = declaredSchema(inner, `${name}.${field}`, inner.isEmbedded);
    const escaped = escapedName(field);
    if (!schema) continue;
    if (escaped !== undefined) fields.set(escaped, { name: field, schema });
    // A reserved word of CEL is also allowed as a field name after a dot.
    if (escaped === `__${field}__`) fields.set(field, { name: field, schema });
    if (props.required?.includes(field) && !hasDefault(inner.props))
      minBytes += field.length + schema.minBytes + 4;
  }
  const field = (one: string): DeclaredSchema | undefined => fields.get(one)?.schema;
  return { type: structType(name), node, minBytes, maxSize: 0, fields, field };
}

const TEXT = structuralNode({ type: "string" });
const MAX_NAME_LENGTH = 253;

/** Adds the fields that rules can use in every object, even if its schema does not have them. */
function withMetadataFields(node: StructuralNode): StructuralNode {
  const known = node.properties.get("metadata")?.properties;
  const isDeclared = node.properties.has("apiVersion") && node.properties.has("kind");
  if (isDeclared && known?.has("name") && known.has("generateName")) return node;
  const capped = (field: string, most: number): JSONSchemaProps => {
    const { props } = known?.get(field) ?? TEXT;
    return { ...props, maxLength: Math.min(props.maxLength ?? most, most) };
  };
  const properties = {
    name: capped("name", MAX_NAME_LENGTH),
    generateName: capped("generateName", MAX_NAME_LENGTH - 1),
  };
  const own = [
    ["apiVersion", TEXT],
    ["kind", TEXT],
    ["metadata", structuralNode({ type: "object", properties })],
  ] as const;
  return { ...node, properties: new Map([...node.properties, ...own]) };
}

/** The types of a schema and of everything below it. */
export function schemaTypeProvider(root: DeclaredSchema): TypeProvider {
  const objects = new Map<string, DeclaredSchema>();
  const add = (schema: DeclaredSchema): void => {
    if (schema.type.kind === "struct") objects.set(schema.type.name, schema);
    if (schema.items) add(schema.items);
    for (const { schema: inner } of schema.fields.values()) add(inner);
  };
  add(root);
  return {
    ...NO_TYPES,
    find: (name) => objects.get(name)?.type,
    fieldType: (type, field) => objects.get(type)?.fields.get(field)?.schema.type,
  };
}

/**
 * Escapes field names that are not identifiers in CEL (k8s.io/apiserver/pkg/cel/escaping.go).
 *
 * The name for expressions. Undefined if expressions cannot use the field.
 */
function escapedName(name: string): string | undefined {
  if (!/^[A-Za-z_./-][\w./-]*$/.test(name)) return undefined;
  if (RESERVED_WORDS.has(name)) return `__${name}__`;
  return name.replaceAll(/__|[./-]/g, (part) => NAME_ESCAPES[part] ?? part);
}
