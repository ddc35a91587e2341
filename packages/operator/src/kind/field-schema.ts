/** Converts fields to the JSON schema of a CustomResourceDefinition. Pure. */
import type { JSONSchemaProps } from "@sagong/api/gen/apiextensions-v1";
import type { Field, FieldSchema, Rule, Shape } from "./shape.ts";

/**
 * Returns the schema of an object with these fields. A field is required unless it has a default or
 * is marked optional.
 */
export function objectSchema(shape: Shape): JSONSchemaProps {
  const fields = Object.entries(shape).map(
    ([name, field]) => [name, expandShorthand(field)] as const,
  );
  const required = fields
    .filter(([, field]) => field.optional !== true && field.default === undefined)
    .map(([name]) => name);
  return {
    type: "object",
    properties: Object.fromEntries(fields.map(([name, field]) => [name, fieldSchema(field)])),
    ...(required.length > 0 ? { required } : {}),
  };
}

/** Returns the schema with these rules added. */
export function withRules(schema: JSONSchemaProps, rules: readonly Rule[]): JSONSchemaProps {
  if (rules.length === 0) return schema;
  const validations = [...(schema["x-kubernetes-validations"] ?? []), ...rules];
  return { ...schema, "x-kubernetes-validations": validations };
}

function expandShorthand(field: Field): FieldSchema {
  if (typeof field !== "string") return field;
  const type = field.replace(/\?$/, "");
  return { type, optional: field.endsWith("?") } as FieldSchema; // Each name is the type of a field without rules.
}

const IMMUTABLE: Rule = { rule: "self == oldSelf", message: "Value is immutable" };

function fieldSchema(field: FieldSchema): JSONSchemaProps {
  const { optional: _optional, immutable = false, rules = [], ...rest } = field;
  const schema = typeSchema(rest as FieldSchema) as JSONSchemaProps; // Fields have the names of JSON schema.
  return withRules(schema, immutable ? [...rules, IMMUTABLE] : rules);
}

function typeSchema(field: FieldSchema): object {
  switch (field.type) {
    case "array": {
      const { items, keys, ...rest } = field;
      const merged = { "x-kubernetes-list-type": "map", "x-kubernetes-list-map-keys": keys };
      return { ...rest, items: fieldSchema(expandShorthand(items)), ...(keys ? merged : {}) };
    }
    case "int-or-string": {
      const { type: _type, ...rest } = field;
      return { ...rest, "x-kubernetes-int-or-string": true };
    }
    case "object":
      if ("properties" in field) return { ...field, ...objectSchema(field.properties) };
      if (!("additionalProperties" in field)) return { ...field, ...ANY_FIELDS };
      return {
        ...field,
        additionalProperties: fieldSchema(expandShorthand(field.additionalProperties)),
      };
    default:
      return field;
  }
}

const ANY_FIELDS: JSONSchemaProps = { "x-kubernetes-preserve-unknown-fields": true };
