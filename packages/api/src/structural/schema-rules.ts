/**
 * Checks custom resource schemas for forbidden OpenAPI keywords and for invalid list and map
 * declarations (k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/validation/validation.go).
 */
import type { FieldErrors } from "../validation/field-errors.ts";
import type { JSONSchemaProps, ValidationRule } from "./json-schema-props.ts";
import { ruleFieldPath } from "./rule-field-path.ts";
import { itemSchemaOf } from "./check-structure.ts";
import { META_FIELDS, structuralNode } from "./structural-node.ts";

const TYPES = ["array", "boolean", "integer", "number", "object", "string"];
const UNSUPPORTED = [
  "id",
  "additionalItems",
  "patternProperties",
  "definitions",
  "dependencies",
  "$ref",
] as const;
const REASONS = [
  "FieldValueDuplicate",
  "FieldValueForbidden",
  "FieldValueInvalid",
  "FieldValueRequired",
];

interface SchemaContext {
  readonly path: string;
  readonly errors: FieldErrors;
  readonly isRoot?: boolean;
  /** The reason why defaults are not allowed here. */
  readonly noDefaults?: string | undefined;
  readonly isInMeta?: boolean;
}

export function checkSchemaRules(props: JSONSchemaProps, place: SchemaContext): void {
  const { path, errors } = place;
  checkKeywords(props, place);
  const { additionalProperties: additional, properties = {}, items } = props;
  if (additional !== undefined && additional !== true && Object.keys(properties).length > 0)
    errors.forbidden(
      `${path}.additionalProperties`,
      "additionalProperties and properties are mutual exclusive",
    );
  const below = (at: string, others: Partial<SchemaContext> = {}): SchemaContext => ({
    ...place,
    isRoot: false,
    path: `${path}.${at}`,
    ...others,
  });
  if (typeof additional === "object") {
    const why = place.isInMeta
      ? "inside additionalProperties applying to object metadata"
      : place.noDefaults;
    checkSchemaRules(additional, below("additionalProperties", { noDefaults: why }));
  }
  for (const [name, inner] of Object.entries(properties)) {
    const isMeta =
      (place.isRoot || props["x-kubernetes-embedded-resource"]) && META_FIELDS.has(name);
    const others = isMeta
      ? { isInMeta: true, noDefaults: place.isRoot ? `in top-level ${name}` : place.noDefaults }
      : {};
    checkSchemaRules(inner, below(`properties[${name}]`, others));
  }
  for (const junctor of ["allOf", "anyOf", "oneOf"] as const)
    for (const [i, inner] of (props[junctor] ?? []).entries())
      checkSchemaRules(inner, below(`${junctor}[${i}]`));
  if (props.not) checkSchemaRules(props.not, below("not"));
  const item = itemSchemaOf(items);
  if (item) checkSchemaRules(item, below("items"));
  checkMapType(props, place);
  checkListType(props, place);
  for (const [i, rule] of (props["x-kubernetes-validations"] ?? []).entries())
    checkRule(rule, props, below(`x-kubernetes-validations[${i}]`));
}

function checkKeywords(
  props: JSONSchemaProps,
  { path, errors, noDefaults, isInMeta }: SchemaContext,
): void {
  const { type = "" } = props;
  if (type === "null") {
    const why = "type cannot be set to null, use nullable as an alternative";
    errors.forbidden(`${path}.type`, why);
  } else if (type !== "" && !TYPES.includes(type)) errors.notSupported(`${path}.type`, type, TYPES);
  if (props.default !== undefined && noDefaults !== undefined)
    errors.forbidden(`${path}.default`, `must not be set ${noDefaults}`);
  for (const keyword of UNSUPPORTED)
    if (props[keyword] !== undefined)
      errors.forbidden(`${path}.${keyword}`, `${keyword} is not supported`);
  if (Array.isArray(props.items))
    errors.forbidden(`${path}.items`, "items must be a schema object and not an array");
  if (isInMeta && props["x-kubernetes-embedded-resource"]) {
    const why = "must not be used inside of resource meta";
    errors.forbidden(`${path}.x-kubernetes-embedded-resource`, why);
  }
  if (props.uniqueItems) {
    const why = "uniqueItems cannot be set to true since the runtime complexity becomes quadratic";
    errors.forbidden(`${path}.uniqueItems`, why);
  }
  if (props["x-kubernetes-preserve-unknown-fields"] === false)
    errors.invalid(
      `${path}.x-kubernetes-preserve-unknown-fields`,
      false,
      "must be true or undefined",
    );
}

function checkMapType(props: JSONSchemaProps, { path, errors }: SchemaContext): void {
  const { type = "", "x-kubernetes-map-type": mapType } = props;
  if (mapType === undefined) return;
  const why = "must be object if x-kubernetes-map-type is specified";
  if (type === "") errors.required(`${path}.type`, why);
  else if (type !== "object") errors.invalid(`${path}.type`, type, why);
  const types = ["atomic", "granular"];
  if (!types.includes(mapType))
    errors.notSupported(`${path}.x-kubernetes-map-type`, mapType, types);
}

function checkListType(props: JSONSchemaProps, { path, errors }: SchemaContext): void {
  const { type = "", "x-kubernetes-list-type": listType } = props;
  const { "x-kubernetes-list-map-keys": keys = [] } = props;
  const at = `${path}.x-kubernetes-list-type`;
  if (keys.length > 0 && listType !== "map") {
    const why = "must be map if x-kubernetes-list-map-keys is non-empty";
    if (listType === undefined) errors.required(at, why);
    else errors.invalid(at, listType, why);
  }
  if (listType === undefined) return;
  const why = "must be array if x-kubernetes-list-type is specified";
  if (type === "") errors.required(`${path}.type`, why);
  else if (type !== "array") errors.invalid(`${path}.type`, type, why);
  const types = ["atomic", "set", "map"];
  if (!types.includes(listType)) errors.notSupported(at, listType, types);
  const items = itemSchemaOf(props.items);
  if (items?.nullable && listType !== "atomic") {
    const reason = `cannot be nullable when x-kubernetes-list-type is ${listType}`;
    errors.forbidden(`${path}.items.nullable`, reason);
  }
  if (listType === "set" && items) checkSetItems(items, { path: `${path}.items`, errors });
  if (listType === "map") checkMapItems(keys, items, { path, errors });
}

function checkSetItems(items: JSONSchemaProps, { path, errors }: SchemaContext): void {
  const { "x-kubernetes-list-type": listType, "x-kubernetes-map-type": mapType } = items;
  const why = "must be atomic as item of a list with x-kubernetes-list-type=set";
  if (items.type === "array" && listType !== undefined && listType !== "atomic")
    errors.invalid(`${path}.x-kubernetes-list-type`, listType, why);
  if (items.type === "object" && mapType !== "atomic")
    errors.invalid(`${path}.x-kubernetes-map-type`, listType ?? null, why);
}

function checkMapItems(
  keys: readonly string[],
  items: JSONSchemaProps | undefined,
  { path, errors }: SchemaContext,
): void {
  const at = `${path}.x-kubernetes-list-map-keys`;
  if (keys.length === 0) errors.required(at, "must not be empty if x-kubernetes-list-type is map");
  if (!items) {
    errors.required(`${path}.items`, "must have a schema if x-kubernetes-list-type is map");
    return;
  }
  if (items.type !== "object") {
    const why = "must be object if parent array's x-kubernetes-list-type is map";
    errors.invalid(`${path}.items.type`, items.type ?? "", why);
    return;
  }
  const { properties = {}, required = [] } = items;
  for (const [i, key] of keys.entries()) {
    const field = Object.hasOwn(properties, key) ? properties[key] : undefined;
    const place = `${path}.items.properties[${key}]`;
    if (!field) errors.invalid(at, keys, "entries must all be names of item properties");
    if (keys.indexOf(key) < i) errors.invalid(at, keys, "must not contain duplicate entries");
    if (!field) continue;
    const inKeys = "this property is in x-kubernetes-list-map-keys, so it";
    if (field.type === "array" || field.type === "object") {
      const why = "must be a scalar type if parent array's x-kubernetes-list-type is map";
      errors.invalid(`${place}.type`, items.type, why);
    }
    if (!required.includes(key) && field.default === undefined)
      errors.required(
        `${place}.default`,
        `${inKeys} must have a default or be a required property`,
      );
    if (field.nullable) errors.forbidden(`${place}.nullable`, `${inKeys} cannot be nullable`);
  }
}

function checkRule(
  rule: ValidationRule,
  props: JSONSchemaProps,
  { path, errors }: SchemaContext,
): void {
  const { message = "", messageExpression = "", fieldPath = "", reason } = rule;
  const [text, told] = [(rule.rule ?? "").trim(), message.trim()];
  if (text === "") errors.required(`${path}.rule`, "rule is not specified");
  else if (message !== "" && told === "")
    errors.invalid(`${path}.message`, message, "must be non-empty if specified");
  else if (/[\n\r]/.test(told))
    errors.invalid(`${path}.message`, message, "must not contain line breaks");
  else if (/[\n\r]/.test(text) && told === "")
    errors.required(`${path}.message`, "message must be specified if rule contains line breaks");
  if (messageExpression !== "" && messageExpression.trim() === "") {
    const why = "messageExpression must be non-empty if specified";
    errors.required(`${path}.messageExpression`, why);
  }
  if (reason !== undefined && !REASONS.includes(reason))
    errors.notSupported(`${path}.reason`, reason, REASONS);
  if (fieldPath === "") return;
  const at = `${path}.fieldPath`;
  if (fieldPath.trim() === "") errors.invalid(at, fieldPath, "must be non-empty if specified");
  if (/[\n\r]/.test(fieldPath)) errors.invalid(at, fieldPath, "must not contain line breaks");
  if (ruleFieldPath(fieldPath, structuralNode(props)) === undefined)
    errors.invalid(at, fieldPath, "must be a valid path");
}
