/**
 * Accepts schemas from other libraries through the "Standard JSON Schema" interface
 * (standardschema.dev). Converts their JSON schema (draft 2020-12) to the structural form that
 * Kubernetes requires. Pure.
 */
import type { Tree } from "@sagong/api/codec";
import type { JSONSchemaProps } from "@sagong/api/gen/apiextensions-v1";
import { isRecord } from "@sagong/base";

/**
 * A schema from zod 4.2 or later, ArkType 2.1.28 or later, or valibot with
 * `toStandardJsonSchema()`.
 */
export interface StandardSchema<Output = unknown> {
  readonly "~standard": {
    readonly types?: { readonly output: Output } | undefined;
    readonly jsonSchema: {
      readonly input: (options: { readonly target: "draft-2020-12" }) => Record<string, unknown>;
      readonly output: (options: { readonly target: "draft-2020-12" }) => Record<string, unknown>;
    };
  };
}

export function isStandardSchema(schema: object): schema is StandardSchema {
  return "~standard" in schema;
}

/** Throws a `TypeError` that names the field if Kubernetes cannot express the schema. */
export function structuralSchema(schema: StandardSchema, field: string): JSONSchemaProps {
  const { jsonSchema } = schema["~standard"];
  if (!jsonSchema) {
    const expected = "expected a library that writes JSON schemas: zod 4.2, ArkType 2.1.28 …";
    throw new TypeError(`kind(): ${field}: ${expected}`);
  }
  const options = { target: "draft-2020-12" } as const;
  jsonSchema.output(options); // Throws if values are transformed, which an API server cannot do.
  const root = jsonSchema.input(options);
  return convertSchema(root, { root, field, open: [] });
}

interface SchemaContext {
  readonly root: Tree;
  /** Path of the field, for errors. */
  readonly field: string;
  /** The `$ref`s that are being resolved around this schema. Used to detect recursion. */
  readonly open: readonly string[];
}

/** Keywords that mean the same in JSON Schema and in Kubernetes' structural schemas. */
const KEPT = [
  "type",
  "description",
  "title",
  "default",
  "enum",
  "format",
  "pattern",
  "minLength",
  "maxLength",
  "minimum",
  "maximum",
  "multipleOf",
  "minItems",
  "maxItems",
  "minProperties",
  "maxProperties",
  "required",
];
/** Keywords that are converted, or that check nothing. */
const KNOWN = new Set([
  ...KEPT,
  "$schema",
  "$id",
  "$ref",
  "$defs",
  "$comment",
  "examples",
  "deprecated",
  "readOnly",
  "writeOnly",
  "properties",
  "additionalProperties",
  "propertyNames",
  "items",
  "const",
  "allOf",
  "anyOf",
  "oneOf",
  "exclusiveMinimum",
  "exclusiveMaximum",
  "uniqueItems",
]);

function convertSchema(schema: unknown, place: SchemaContext): JSONSchemaProps {
  if (!isRecord(schema)) return ANYTHING;
  if (typeof schema["$ref"] === "string") return resolveReference(schema["$ref"], place);
  const unknown = Object.keys(schema).find((key) => !KNOWN.has(key) && !key.startsWith("x-"));
  if (unknown !== undefined) throw schemaError(place, `Kubernetes has no ${unknown}`);
  const choices = schema["anyOf"] ?? schema["oneOf"];
  if (Array.isArray(choices)) return convertUnion(schema, choices, place);
  if (Array.isArray(schema["type"])) {
    const choice = schema["type"].map((type) => ({ ...schema, type }));
    return convertUnion({}, choice, place);
  }
  if ("const" in schema) {
    const { const: value, ...rest } = schema;
    return convertSchema({ type: typeOf(value), ...rest, enum: [value] }, place);
  }
  const kept = Object.fromEntries(
    KEPT.filter((key) => key in schema).map((key) => [key, schema[key]]),
  );
  const { enum: values, type } = kept;
  if (type === undefined && Array.isArray(values)) kept["type"] = typeOf(values[0]);
  if (kept["type"] === undefined) return { ...kept, ...ANYTHING };
  return {
    ...kept,
    ...convertExclusiveLimits(schema),
    ...convertAllOf(schema, place),
    ...convertChildren(schema, place),
  };
}

/**
 * Converts `allOf`, which may only contain patterns. Kubernetes requires types to be outside of
 * `allOf`.
 */
function convertAllOf({ allOf }: Tree, place: SchemaContext): JSONSchemaProps {
  if (!Array.isArray(allOf)) return {};
  const isPattern = (one: unknown): boolean =>
    isRecord(one) && Object.keys(one).every((key) => key === "pattern");
  if (allOf.every(isPattern)) return { allOf };
  throw schemaError(place, "Kubernetes cannot combine schemas: write one object with all fields");
}

const ANYTHING: JSONSchemaProps = { "x-kubernetes-preserve-unknown-fields": true };

/**
 * Converts exclusive limits. They are numbers since draft 6, but Kubernetes uses the earlier
 * boolean form.
 */
function convertExclusiveLimits({ exclusiveMinimum, exclusiveMaximum }: Tree): JSONSchemaProps {
  return {
    ...(typeof exclusiveMinimum === "number"
      ? { minimum: exclusiveMinimum, exclusiveMinimum: true }
      : {}),
    ...(typeof exclusiveMaximum === "number"
      ? { maximum: exclusiveMaximum, exclusiveMaximum: true }
      : {}),
  };
}

function convertChildren(schema: Tree, place: SchemaContext): JSONSchemaProps {
  const within = (inner: unknown, name: string): JSONSchemaProps =>
    convertSchema(inner, { ...place, field: `${place.field}${name}` });
  const { type, items, properties, additionalProperties: values, propertyNames } = schema;
  if (type === "array") {
    const isSet = schema["uniqueItems"] === true;
    return {
      items: { ...within(items, "[]") },
      ...(isSet ? { "x-kubernetes-list-type": "set" } : {}),
    };
  }
  if (type !== "object") return {};
  if (isRecord(propertyNames) && Object.keys(propertyNames).some((key) => key !== "type")) {
    throw schemaError(
      place,
      "Kubernetes cannot check the keys of a map by a schema: use a CEL rule",
    );
  }
  if (isRecord(properties)) {
    const fields = Object.entries(properties);
    return {
      properties: Object.fromEntries(fields.map(([name, one]) => [name, within(one, `.${name}`)])),
    };
  }
  return isRecord(values) ? { additionalProperties: { ...within(values, ".*") } } : ANYTHING;
}

/**
 * Converts a union. Kubernetes supports only three forms: a type or null, a set of constants, and
 * integer or string.
 */
function convertUnion(
  outer: Tree,
  choices: readonly unknown[],
  place: SchemaContext,
): JSONSchemaProps {
  const { anyOf: _anyOf, oneOf: _oneOf, ...rest } = outer;
  const others = choices.filter((one) => !isRecord(one) || one["type"] !== "null");
  const nullable = others.length < choices.length ? { nullable: true } : {};
  const [only] = others;
  if (others.length === 1 && isRecord(only))
    return { ...convertSchema({ ...rest, ...only }, place), ...nullable };
  const values = others.flatMap((one) => {
    if (!isRecord(one)) return [undefined];
    return "const" in one ? [one["const"]] : Array.isArray(one["enum"]) ? one["enum"] : [undefined];
  });
  if (new Set(values.map(typeOf)).size === 1 && !values.includes(undefined)) {
    return { ...convertSchema({ ...rest, enum: values }, place), ...nullable };
  }
  const types = others.map((one) => (isRecord(one) ? one["type"] : undefined));
  if (types.length === 2 && types.includes("integer") && types.includes("string")) {
    return { "x-kubernetes-int-or-string": true, ...nullable };
  }
  throw schemaError(place, "Kubernetes has no unions of types: use optional fields and a CEL rule");
}

function resolveReference(reference: string, place: SchemaContext): JSONSchemaProps {
  if (place.open.includes(reference))
    throw schemaError(place, "Kubernetes has no recursive schemas");
  let found: unknown = place.root;
  for (const name of reference.replace(/^#\/?/, "").split("/").filter(Boolean)) {
    found = isRecord(found) ? found[name] : undefined;
  }
  if (!isRecord(found)) throw schemaError(place, `unknown reference ${reference}`);
  return convertSchema(found, { ...place, open: [...place.open, reference] });
}

function typeOf(value: unknown): string {
  return Number.isInteger(value) ? "integer" : typeof value;
}

function schemaError({ field }: SchemaContext, why: string): TypeError {
  return new TypeError(`kind(): ${field}: ${why}`);
}
