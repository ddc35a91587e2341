/**
 * Checks that a schema is structural: the type of each field is defined in exactly one place, and
 * logical operators such as `allOf` only restrict values
 * (k8s.io/apiextensions-apiserver/pkg/apiserver/schema/validation.go).
 */
import { isRecord } from "@sagong/base";
import { CelError } from "../cel/language/values.ts";
import { compilePattern } from "../cel/standard/pattern.ts";
import { equalTrees } from "../codec/json-tree.ts";
import type { FieldErrors } from "../validation/field-errors.ts";
import type { JSONSchemaProps } from "./json-schema-props.ts";

type Level = "field" | "item" | "root";

const NO_TYPE: Readonly<Record<Level, string>> = {
  root: "must not be empty at the root",
  item: "must not be empty for specified array items",
  field: "must not be empty for specified object fields",
};
const INT_OR_STRING = [{ type: "integer" }, { type: "string" }];

export function checkStructure(
  props: JSONSchemaProps,
  path: string,
  errors: FieldErrors,
  level: Level = "root",
): void {
  const { type = "", properties = {}, additionalProperties } = props;
  const items = itemSchemaOf(props.items);
  const isEmbedded = props["x-kubernetes-embedded-resource"] === true;
  const keepsUnknown = props["x-kubernetes-preserve-unknown-fields"] === true;
  const isIntOrString = props["x-kubernetes-int-or-string"] === true;
  if (type === "array" && !items) errors.required(`${path}.items`, "must be specified");
  if (items) checkStructure(items, `${path}.items`, errors, "item");
  for (const [name, inner] of Object.entries(properties))
    checkStructure(inner, `${path}.properties[${name}]`, errors, "field");
  if (additionalProperties !== undefined && level === "root")
    errors.forbidden(`${path}.additionalProperties`, "must not be used at the root");
  if (typeof additionalProperties === "object")
    checkStructure(additionalProperties, `${path}.additionalProperties`, errors, "field");

  if (isIntOrString && keepsUnknown) {
    const why = "must be false if x-kubernetes-int-or-string is true";
    errors.invalid(`${path}.x-kubernetes-preserve-unknown-fields`, true, why);
  }
  if (isIntOrString && isEmbedded) {
    const why = "must be false if x-kubernetes-int-or-string is true";
    errors.invalid(`${path}.x-kubernetes-embedded-resource`, true, why);
  }
  checkCombinedSchemas(props, props, { path, at: path, errors });
  checkType(props, { path, level, errors });
  if (isEmbedded && additionalProperties !== undefined) {
    const why = "must not be used if x-kubernetes-embedded-resource is set";
    errors.forbidden(`${path}.additionalProperties`, why);
  }
  if (level === "root" || isEmbedded) checkMeta(properties, { path, level, errors });
  if (isEmbedded && !keepsUnknown && Object.keys(properties).length === 0) {
    const why =
      "must not be empty if x-kubernetes-embedded-resource is true without x-kubernetes-preserve-unknown-fields";
    errors.required(`${path}.properties`, why);
  }
}

interface SchemaContext {
  readonly path: string;
  readonly level: Level;
  readonly errors: FieldErrors;
}

function checkType(props: JSONSchemaProps, { path, level, errors }: SchemaContext): void {
  const { type = "" } = props;
  const at = `${path}.type`;
  if (props["x-kubernetes-embedded-resource"] && type !== "object") {
    const why = "must be object if x-kubernetes-embedded-resource is true";
    if (type === "") errors.required(at, why);
    else errors.invalid(at, type, why);
  } else if (
    type === "" &&
    !props["x-kubernetes-int-or-string"] &&
    !props["x-kubernetes-preserve-unknown-fields"]
  )
    errors.required(at, NO_TYPE[level]);
  if (level === "root" && type !== "" && type !== "object")
    errors.invalid(at, type, "must be object at the root");
}

function checkMeta(
  { kind, apiVersion, metadata }: Readonly<Record<string, JSONSchemaProps>>,
  { path, level, errors }: SchemaContext,
): void {
  for (const [name, props] of Object.entries({ kind, apiVersion }))
    if (props && props.type !== "string")
      errors.invalid(`${path}.properties[${name}].type`, props.type ?? "", "must be string");
  if (!metadata) return;
  const at = `${path}.properties[metadata]`;
  if (metadata.type !== "object")
    errors.invalid(`${at}.type`, metadata.type ?? "", "must be object");
  const { type: _type, properties = {}, default: _default, ...others } = metadata;
  const isPlain = Object.keys(properties).every((name) => ["generateName", "name"].includes(name));
  if (level === "root" && (Object.keys(others).length > 0 || !isPlain)) {
    const why =
      "must not specify anything other than name and generateName, but metadata is implicitly specified";
    errors.forbidden(at, why);
  }
}

interface ValueContext {
  /** Path of the schema that defines the type. */
  readonly path: string;
  /** Path of the restriction. */
  readonly at: string;
  readonly errors: FieldErrors;
}

/** The schemas in `allOf`, `anyOf`, `oneOf` and `not` can only refer to fields that the schema itself has. */
function checkCombinedSchemas(
  values: JSONSchemaProps,
  schema: JSONSchemaProps,
  { path, at, errors }: ValueContext,
): void {
  const isUnion = (list: readonly JSONSchemaProps[] | undefined): boolean =>
    equalTrees(list, INT_OR_STRING);
  for (const [i, one] of (values.allOf ?? []).entries()) {
    // A type is allowed here only for the two alternatives of an int-or-string. Other tools need
    // that form.
    const isForm = i === 0 && schema["x-kubernetes-int-or-string"] && isUnion(one.anyOf);
    const { anyOf: _, ...bare } = one;
    checkNested(isForm ? bare : one, schema, { path, at: `${at}.allOf[${i}]`, errors });
  }
  if (!(schema["x-kubernetes-int-or-string"] && isUnion(values.anyOf)))
    for (const [i, one] of (values.anyOf ?? []).entries())
      checkNested(one, schema, { path, at: `${at}.anyOf[${i}]`, errors });
  for (const [i, one] of (values.oneOf ?? []).entries())
    checkNested(one, schema, { path, at: `${at}.oneOf[${i}]`, errors });
  if (values.not) checkNested(values.not, schema, { path, at: `${at}.not`, errors });
  const { pattern = "" } = values;
  const why = pattern === "" ? undefined : patternError(pattern);
  if (why !== undefined)
    errors.invalid(
      `${at}.pattern`,
      pattern,
      `must be a valid regular expression, but isn't: ${why}`,
    );
}

const EMPTY = "must be empty to be structural";
const FALSE = "must be false to be structural";
const UNDEFINED = "must be undefined to be structural";
const FORBIDDEN: readonly (readonly [keyof JSONSchemaProps, string])[] = [
  ["type", EMPTY],
  ["additionalProperties", UNDEFINED],
  ["default", UNDEFINED],
  ["title", EMPTY],
  ["description", EMPTY],
  ["nullable", FALSE],
  ["x-kubernetes-preserve-unknown-fields", FALSE],
  ["x-kubernetes-embedded-resource", FALSE],
  ["x-kubernetes-int-or-string", FALSE],
  ["x-kubernetes-list-map-keys", EMPTY],
  ["x-kubernetes-list-type", UNDEFINED],
  ["x-kubernetes-map-type", UNDEFINED],
  ["x-kubernetes-validations", EMPTY],
];

function checkNested(
  values: JSONSchemaProps,
  schema: JSONSchemaProps | undefined,
  { path, at, errors }: ValueContext,
): void {
  if (!schema) return errors.required(path, `because it is defined in ${at}`);
  checkCombinedSchemas(values, schema, { path, at, errors });
  const items = itemSchemaOf(values.items);
  if (items)
    checkNested(items, itemSchemaOf(schema.items), {
      path: `${path}.items`,
      at: `${at}.items`,
      errors,
    });
  for (const [name, inner] of Object.entries(values.properties ?? {})) {
    const below = `.properties[${name}]`;
    if (name === "metadata")
      errors.forbidden(`${at}${below}`, "must not be specified in a nested context");
    const known = schema.properties ?? {};
    const field = Object.hasOwn(known, name) ? known[name] : undefined;
    checkNested(inner, field, { path: `${path}${below}`, at: `${at}${below}`, errors });
  }
  for (const [field, why] of FORBIDDEN) {
    const value = values[field];
    const isSet = Array.isArray(value) ? value.length > 0 : Boolean(value);
    if (isSet) errors.forbidden(`${at}.${field}`, why);
  }
}

/**
 * Returns the schema of a list's items. Returns undefined for a list of schemas, which another rule
 * refuses. A scalar counts as no schema.
 */
export function itemSchemaOf(items: JSONSchemaProps["items"]): JSONSchemaProps | undefined {
  return isRecord(items) ? items : undefined;
}

/** Describes the error of an RE2 regular expression. Undefined if it is valid. */
function patternError(text: string): string | undefined {
  const compiled = compilePattern(text);
  return compiled instanceof CelError ? compiled.message : undefined;
}
