/**
 * Converts a custom resource's schema for OpenAPI documents. Version 3 contains the whole schema.
 * Version 2 contains only the parts that kubectl understands (k8s.io/apiextensions-apiserver
 * pkg/apiserver/schema and pkg/controller/openapi/v2).
 */
import { equalTrees, type Tree } from "@sagong/api/codec";
import { type Dialect, objectProperties } from "@sagong/api/openapi";
import type { JSONSchemaProps } from "@sagong/api/structural";

export function publishedSchema(props: JSONSchemaProps, dialect: Dialect): Tree {
  return dialect === "v2" ? v2Schema(props) : v3Schema(props);
}

/** Fields that both versions contain unchanged. Other fields, such as `example`, are omitted. */
const COMMON = [
  "title",
  "description",
  "default",
  "format",
  "maximum",
  "exclusiveMaximum",
  "minimum",
  "exclusiveMinimum",
  "maxLength",
  "minLength",
  "pattern",
  "maxItems",
  "minItems",
  "uniqueItems",
  "multipleOf",
  "enum",
  "maxProperties",
  "minProperties",
  "x-kubernetes-preserve-unknown-fields",
  "x-kubernetes-embedded-resource",
  "x-kubernetes-int-or-string",
  "x-kubernetes-list-map-keys",
  "x-kubernetes-list-type",
  "x-kubernetes-map-type",
  "x-kubernetes-validations",
] as const;

function v3Schema(props: JSONSchemaProps): Tree {
  const { type, nullable, required, oneOf, not } = props;
  const isEmbedded = props["x-kubernetes-embedded-resource"] === true;
  return withoutEmptyValues({
    ...pickCommonKeywords(props),
    type,
    nullable,
    ...publishChildSchemas(props, "v3"),
    ...(isEmbedded ? { properties: embeddedObjectProperties(props, "v3") } : {}),
    required: isEmbedded ? withRequiredTypeFields(required) : required,
    ...intOrStringKeywords(props),
    oneOf,
    not,
  });
}

/**
 * kubectl refuses all fields that are not listed in `properties`, and fails on a list without
 * `items`. Therefore values that may be null or contain unknown fields have no type.
 */
function v2Schema(props: JSONSchemaProps): Tree {
  const { type } = props;
  const keepsUnknown = props["x-kubernetes-preserve-unknown-fields"] === true;
  const isOpen = props.nullable === true || keepsUnknown;
  const { items, properties, additionalProperties } = publishChildSchemas(props, "v2");
  const isEmbedded = props["x-kubernetes-embedded-resource"] === true && !keepsUnknown;
  const required = isOpen ? props.required : requiredInV2(props);
  return withoutEmptyValues({
    ...pickCommonKeywords(props),
    ...(isOpen || (type === "array" && items === undefined) ? {} : { type }),
    additionalProperties,
    ...(isOpen ? {} : { items, properties }),
    ...(isEmbedded ? { properties: embeddedObjectProperties(isOpen ? {} : props, "v2") } : {}),
    required: isEmbedded ? withRequiredTypeFields(required) : required,
  });
}

/** Fields that may be null are not required, because version 2 does not support null. */
function requiredInV2(props: JSONSchemaProps): readonly string[] | undefined {
  const { required, properties = {}, additionalProperties } = props;
  const isNullableMap = typeof additionalProperties === "object" && additionalProperties.nullable;
  return isNullableMap ? [] : required?.filter((field) => properties[field]?.nullable !== true);
}

interface ChildSchemas {
  readonly properties: Tree | undefined;
  readonly items: Tree | undefined;
  readonly additionalProperties: Tree | boolean | undefined;
}

function publishChildSchemas(
  { properties, items, additionalProperties }: JSONSchemaProps,
  dialect: Dialect,
): ChildSchemas {
  const publish = (one: JSONSchemaProps): Tree => publishedSchema(one, dialect);
  return {
    properties:
      properties &&
      Object.fromEntries(Object.entries(properties).map(([name, one]) => [name, publish(one)])),
    items: items && !Array.isArray(items) ? publish(items as JSONSchemaProps) : undefined,
    additionalProperties:
      typeof additionalProperties === "object"
        ? publish(additionalProperties)
        : additionalProperties,
  };
}

/**
 * The properties of an embedded object. It always has kind, apiVersion and metadata, even if its
 * schema omits them.
 */
function embeddedObjectProperties(props: JSONSchemaProps, dialect: Dialect): Tree {
  return { ...publishChildSchemas(props, dialect).properties, ...objectProperties(dialect) };
}

function withRequiredTypeFields(required: readonly string[] = []): readonly string[] {
  return [...new Set([...required, "kind", "apiVersion"])];
}

const INTEGER_OR_TEXT = [{ type: "integer" }, { type: "string" }];

/** Expresses `x-kubernetes-int-or-string` in standard keywords of version 3. */
function intOrStringKeywords(props: JSONSchemaProps): Tree {
  const { anyOf, allOf } = props;
  const isSaid = [anyOf, allOf?.[0]?.anyOf].some((one) => equalTrees(one, INTEGER_OR_TEXT));
  if (props["x-kubernetes-int-or-string"] !== true || isSaid) return { anyOf, allOf };
  return anyOf === undefined
    ? { anyOf: INTEGER_OR_TEXT, allOf }
    : { anyOf, allOf: [{ anyOf: INTEGER_OR_TEXT }, ...(allOf ?? [])] };
}

function pickCommonKeywords(props: JSONSchemaProps): Tree {
  return Object.fromEntries(COMMON.map((name) => [name, props[name]]));
}

/** Removes empty values, as Go does. A default may be empty. */
function withoutEmptyValues(schema: Tree): Tree {
  return Object.fromEntries(
    Object.entries(schema).filter(
      ([name, value]) =>
        value !== undefined &&
        value !== null &&
        (name === "default" || name === "additionalProperties" || !isEmpty(value)),
    ),
  );
}

function isEmpty(value: unknown): boolean {
  return value === "" || value === false || (Array.isArray(value) && value.length === 0);
}
