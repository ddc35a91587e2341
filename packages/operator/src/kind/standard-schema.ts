/**
 * Accepts schemas from other libraries through the "Standard JSON Schema" interface
 * (standardschema.dev). Converts their JSON schema (draft 2020-12) to the structural form that
 * Kubernetes requires. Pure.
 */
import type { Tree } from "@sagong/api/codec";
import type { JSONSchemaProps } from "@sagong/api/gen/apiextensions-v1";
import { errorText, isRecord } from "@sagong/base";
import { goPattern } from "./go-pattern.ts";
import { librarySchema, listOf, UNCHECKED } from "./library-schema.ts";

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

/**
 * Throws a `TypeError` that names the field if Kubernetes cannot express the shape of its values.
 * Calls `warn` for each check or change of a value that an API server will not make.
 */
export function structuralSchema(
  schema: StandardSchema,
  field: string,
  warn: (text: string) => void,
): JSONSchemaProps {
  const { jsonSchema } = schema["~standard"];
  if (!jsonSchema) {
    const expected = "expected a library that writes JSON schemas: zod 4.2, ArkType 2.1.28 …";
    throw new TypeError(`kind(): ${field}: ${expected}`);
  }
  let root: Tree;
  try {
    root = librarySchema(schema);
  } catch (error) {
    throw new TypeError(`kind(): ${field}: ${errorText(error)}`, { cause: error });
  }
  return convertSchema(root, { root, field, open: [], warn });
}

interface SchemaContext {
  readonly root: Tree;
  /** Path of the field, for errors. */
  readonly field: string;
  /** The `$ref`s that are being resolved around this schema. Used to detect recursion. */
  readonly open: readonly string[];
  readonly warn: (text: string) => void;
}

/** Keywords that mean the same in JSON Schema and in Kubernetes' structural schemas. */
const KEPT = [
  "type",
  "description",
  "title",
  "default",
  "enum",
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
  "format",
  "pattern",
  "contentEncoding",
  "id",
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
  if (!isRecord(schema)) return { ...ANY_FIELDS, nullable: true };
  for (const what of listOf(schema[UNCHECKED])) warnUnchecked(place, String(what));
  if (typeof schema["$ref"] === "string") return resolveReference(schema, place);
  const unknown = Object.keys(schema).find((key) => !KNOWN.has(key) && !key.startsWith("x-"));
  if (unknown !== undefined) throw schemaError(place, `Kubernetes has no ${unknown}`);
  const choices = schema["anyOf"] ?? schema["oneOf"];
  if (Array.isArray(choices)) return convertUnion(schema, choices, place);
  const { type, enum: values, ...rest } = schema;
  if ("const" in schema) {
    const { const: value, ...others } = schema;
    return convertSchema({ ...others, enum: [value] }, place);
  }
  if (Array.isArray(values) && typeof type !== "string") {
    return convertUnion(
      rest,
      values.map((one) => ({ type: typeOf(one), enum: [one] })),
      place,
    );
  }
  if (Array.isArray(type))
    return convertUnion(
      rest,
      type.map((one) => ({ type: one })),
      place,
    );
  if (type === "null") throw schemaError(place, "Kubernetes has no type null");
  if (type === undefined) {
    if ("allOf" in schema) warnUnchecked(place, "an intersection");
    return { ...keptKeywords(schema, place), ...ANY_FIELDS, nullable: true };
  }
  return {
    ...keptKeywords(schema, place),
    ...convertExclusiveLimits(schema),
    ...convertPatternsAndFormat(schema, place),
    ...convertChildren(schema, place),
  };
}

const ANY_FIELDS: JSONSchemaProps = { "x-kubernetes-preserve-unknown-fields": true };

function keptKeywords(schema: Tree, place: SchemaContext): JSONSchemaProps {
  if (schema["default"] === null) warnUnchecked(place, "the default null");
  const isKept = (key: string): boolean => KEPT.includes(key) || key.startsWith("x-kubernetes-");
  return Object.fromEntries(Object.entries(schema).filter(([key]) => isKept(key)));
}

/** The formats of strings that API servers check. */
const FORMATS =
  /^(?:bsonobjectid|byte|cidr|creditcard|date(?:time)?|duration|email|(?:hex|rgb)color|hostname|ipv[46]|isbn(?:10|13)?|k8s(?:long|short)name|mac|password|ssn|uri|uuid[345]?)$/;

/** `allOf` may only contain patterns. Kubernetes requires types to be outside of `allOf`. */
function convertPatternsAndFormat(schema: Tree, place: SchemaContext): JSONSchemaProps {
  const { type, format } = schema;
  const sources = listOf(schema["allOf"]).map((one) => {
    if (isRecord(one) && Object.keys(one).every((key) => key === "pattern")) return one["pattern"];
    throw schemaError(place, "Kubernetes cannot combine schemas: write one object with all fields");
  });
  const translate = (source: unknown): readonly { pattern: string }[] => {
    if (typeof source !== "string") return [];
    const pattern = goPattern(source);
    if (pattern !== undefined) return [{ pattern }];
    warnUnchecked(place, "a pattern with a look-around or a back reference");
    return [];
  };
  const [pattern] = translate(schema["pattern"]);
  const allOf = sources.flatMap(translate);
  const patterns = { ...pattern, ...(allOf.length > 0 ? { allOf } : {}) };
  if (typeof format !== "string") return patterns;
  const hasPattern = "pattern" in schema || sources.length > 0;
  // A library's duration is `PT1H`, while that of Kubernetes is `1h`.
  const isKnown =
    FORMATS.test(format.replaceAll("-", "")) && !(format === "duration" && hasPattern);
  if (isKnown || type !== "string") return { ...patterns, format };
  if (!hasPattern) warnUnchecked(place, `the format ${format}`);
  return patterns;
}

/**
 * Converts exclusive limits. They are numbers since draft 6, but Kubernetes uses the earlier
 * boolean form. If there is an inclusive limit as well, the tighter one counts.
 */
function convertExclusiveLimits(schema: Tree): JSONSchemaProps {
  const { exclusiveMinimum: above, exclusiveMaximum: below } = schema;
  const { minimum = -Infinity, maximum = Infinity } = schema;
  return {
    ...(typeof above === "number" && above >= Number(minimum)
      ? { minimum: above, exclusiveMinimum: true }
      : {}),
    ...(typeof below === "number" && below <= Number(maximum)
      ? { maximum: below, exclusiveMaximum: true }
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
    if (isRecord(values) && Object.keys(values).length > 0) {
      warnUnchecked(place, "the type of further fields");
    }
    return {
      properties: Object.fromEntries(fields.map(([name, one]) => [name, within(one, `.${name}`)])),
      ...(values ? ANY_FIELDS : {}),
    };
  }
  return isRecord(values) ? { additionalProperties: { ...within(values, ".*") } } : ANY_FIELDS;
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
  const cases = choices.map((one) => (isRecord(one) ? one : {}));
  const others = cases.filter((one) => one["type"] !== "null" && one["const"] !== null);
  const converted = convertCases(rest, others, place);
  if (others.length === cases.length) return converted;
  // An API server compares null with `enum`, and never finds it there. It skips `allOf` for null.
  const { enum: values, allOf = [], ...common } = converted;
  if (!values) return { ...converted, nullable: true };
  return { ...common, allOf: [...allOf, { enum: values }], nullable: true };
}

/** Converts the cases of a union other than null. `outer` has the keywords that they share. */
function convertCases(outer: Tree, cases: readonly Tree[], place: SchemaContext): JSONSchemaProps {
  if (cases.length === 1) return convertSchema({ ...cases[0], ...outer }, place);
  const constants = cases.map((one) => ("const" in one ? [one["const"]] : listOf(one["enum"])));
  const values = constants.every((one) => one.length > 0) ? constants.flat() : [];
  const types = new Set(values.length > 0 ? values.map(typeOf) : cases.map((one) => one["type"]));
  const isPair = (other: string): boolean =>
    types.size === 2 && types.has("integer") && types.has(other);
  if (values.length > 0 && (types.size === 1 || isPair("number"))) {
    const type = types.size === 1 ? typeOf(values[0]) : "number";
    return convertSchema({ ...outer, type, enum: values }, place);
  }
  if (!isPair("string") || (values.length === 0 && cases.length > 2)) {
    throw schemaError(
      place,
      "Kubernetes has no unions of types: use optional fields and a CEL rule",
    );
  }
  // The limits of numbers do not apply to strings, and the other way round.
  const limits = values.length > 0 ? [{ enum: values }] : cases.map((one) => limitsOf(one, place));
  const shared = keptKeywords(outer, place);
  return Object.assign({ "x-kubernetes-int-or-string": true }, ...limits, shared);
}

/** Converts one case of an int-or-string. An `enum` would also apply to the other case. */
function limitsOf(schema: Tree, place: SchemaContext): JSONSchemaProps {
  const { type, format, enum: values, ...limits } = convertSchema(schema, place);
  if (format !== undefined && type === "string") warnUnchecked(place, `the format ${format}`);
  if (!values) return limits;
  if (type === "string") {
    const words = listOf(values)
      .filter((one) => typeof one === "string")
      .map((one) => one.replaceAll(/[\\^$.*+?()[\]{}|]/g, "\\$&"));
    return { ...limits, pattern: `^(?:${words.join("|")})$` };
  }
  warnUnchecked(place, "the list of allowed numbers");
  return limits;
}

/** Keywords beside the `$ref`, such as a default, override those of its target. */
function resolveReference({ $ref, ...beside }: Tree, place: SchemaContext): JSONSchemaProps {
  const reference = String($ref);
  if (place.open.includes(reference))
    throw schemaError(place, "Kubernetes has no recursive schemas");
  let found: unknown = place.root;
  for (const name of reference.replace(/^#\/?/, "").split("/").filter(Boolean)) {
    found = isRecord(found) ? found[name] : undefined;
  }
  if (!isRecord(found)) throw schemaError(place, `unknown reference ${reference}`);
  return convertSchema({ ...found, ...beside }, { ...place, open: [...place.open, reference] });
}

function typeOf(value: unknown): string {
  if (value === null) return "null";
  return Number.isInteger(value) ? "integer" : typeof value;
}

function warnUnchecked({ field, warn }: SchemaContext, what: string): void {
  warn(`kind(): ${field}: the API server ignores ${what}`);
}

function schemaError({ field }: SchemaContext, why: string): TypeError {
  return new TypeError(`kind(): ${field}: ${why}`);
}
