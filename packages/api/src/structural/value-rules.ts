/**
 * Checks single values against a schema: types, ranges, lengths, patterns and the like
 * (k8s.io/kube-openapi/pkg/validation/validate). Patterns use RE2's syntax, which matches in linear
 * time.
 */
import { isRecord } from "@sagong/base";
import { RE2JS } from "re2js";
import { type Integer, isInteger, isNumber } from "../codec/integer.ts";
import { equalTrees, type Tree } from "../codec/json-tree.ts";
import { formatCheck } from "../meta/value-formats.ts";
import type { JSONSchemaProps } from "./json-schema-props.ts";
import { type PreviousValue, previousItemFinder } from "./previous-items.ts";
import {
  invalidValue,
  missingField,
  notInEnum,
  combinedSchemaError,
  tooLong,
  tooMany,
  ValueResult,
  wrongType,
} from "./value-error.ts";

/**
 * A schema's prepared rules. Rules for nested fields are created on demand, because most objects
 * use only a few of their possible fields.
 */
export class ValueRules {
  readonly props: JSONSchemaProps;
  readonly types: readonly string[];
  /** Empty if Kubernetes does not support the format for this type. */
  readonly format: string;
  readonly allOf: readonly ValueRules[];
  readonly anyOf: readonly ValueRules[];
  readonly oneOf: readonly ValueRules[];
  readonly not: ValueRules | undefined;
  readonly #below = new Map<JSONSchemaProps, ValueRules>();
  #pattern: RE2JS | undefined;

  constructor(props: JSONSchemaProps) {
    const { type, format = "", allOf = [], anyOf = [], oneOf = [], not } = props;
    const each = (list: readonly JSONSchemaProps[]): readonly ValueRules[] =>
      list.map((one) => new ValueRules(one));
    this.props = props;
    this.types = props["x-kubernetes-int-or-string"] ? INT_OR_STRING : type ? [type] : [];
    this.format = knownFormat(this.types, format);
    this.allOf = each(allOf);
    this.anyOf = each(anyOf);
    this.oneOf = each(oneOf);
    this.not = not && new ValueRules(not);
  }

  /** The compiled pattern. Throws if it is invalid. */
  get pattern(): RE2JS | undefined {
    const { pattern = "" } = this.props;
    return pattern === "" ? undefined : (this.#pattern ??= RE2JS.compile(pattern));
  }

  get additional(): ValueRules | undefined {
    const { additionalProperties } = this.props;
    return typeof additionalProperties === "object"
      ? this.#rulesFor(additionalProperties)
      : undefined;
  }

  get items(): ValueRules | undefined {
    const { items } = this.props;
    return items && !Array.isArray(items) ? this.#rulesFor(items as JSONSchemaProps) : undefined;
  }

  property(name: string): ValueRules | undefined {
    const { properties = {} } = this.props;
    const props = Object.hasOwn(properties, name) ? properties[name] : undefined;
    return props && this.#rulesFor(props);
  }

  #rulesFor(props: JSONSchemaProps): ValueRules {
    const rules = this.#below.get(props) ?? new ValueRules(props);
    this.#below.set(props, rules);
    return rules;
  }
}

const INT_OR_STRING = ["integer", "string"];
const NUMBER_FORMATS: Readonly<Record<string, readonly string[]>> = {
  integer: ["int32", "int64"],
  number: ["float", "double"],
};

function knownFormat(types: readonly string[], format: string): string {
  const type = types.length === 1 ? (types[0] ?? "") : "";
  if (type === "" || type === "string") return formatCheck(format) ? format : "";
  return NUMBER_FORMATS[type]?.includes(format) ? format : "";
}

/** Checks a value. A value that has not changed since `before` has no errors. */
export function checkValue(
  value: unknown,
  rules: ValueRules,
  { path, before }: { readonly path: string; readonly before: PreviousValue },
): ValueResult {
  const result = checkRules(value, rules, { path, before });
  if (result.errors.length === 0 || !before || !equalTrees(value, before.value)) return result;
  const ratcheted = new ValueResult();
  ratcheted.matches = result.matches;
  return ratcheted;
}

interface FieldContext {
  readonly path: string;
  readonly before: PreviousValue;
}

function checkRules(value: unknown, rules: ValueRules, place: FieldContext): ValueResult {
  const result = new ValueResult();
  if (rules.types.length > 0 || rules.format !== "") checkType(value, rules, { place, result });
  if (value !== null) {
    checkCombinedSchemas(value, rules, { place, result });
    if (typeof value === "string") checkText(value, rules, { place, result });
    else if (isNumber(value)) checkNumber(value, rules, { place, result });
    else if (Array.isArray(value)) checkList(value, rules, { place, result });
    else if (isRecord(value)) checkObject(value, rules, { place, result });
    result.matches += 2;
  }
  const { enum: allowed = [] } = rules.props;
  if (allowed.length > 0 && !allowed.some((one) => equalTrees(one, value)))
    result.add(notInEnum(place.path, value, allowed));
  return result;
}

interface ValueCheckContext {
  readonly place: FieldContext;
  readonly result: ValueResult;
}

function checkType(
  value: unknown,
  rules: ValueRules,
  { place: { path }, result }: ValueCheckContext,
): void {
  const { types, format, props } = rules;
  const got = typeName(value);
  const isRight =
    types.length === 0
      ? value === null || typeof value === "string"
      : types.includes(got) ||
        (got === "integer" && types.includes("number")) ||
        (value === null && props.nullable === true);
  result.matches += (isRight ? 1 : 0) + (value === null ? 0 : 1);
  if (isRight) return;
  // If the schema has a format, the message names it as the expected type.
  if (format === "" || value === null || typeof value === "string" || Array.isArray(value))
    result.add(wrongType(path, types.join(","), got));
  else result.add(wrongType(path, format, NUMBER_FORMAT[got] ?? ""));
}

/** Kubernetes' names for the formats of numbers. */
const NUMBER_FORMAT: Readonly<Record<string, string>> = { integer: "int64", number: "float64" };

function typeName(value: unknown): string {
  if (value === null) return "null";
  if (Array.isArray(value)) return "array";
  return isInteger(value) ? "integer" : typeof value;
}

function checkText(
  value: string,
  rules: ValueRules,
  { place: { path }, result }: ValueCheckContext,
): void {
  const { maxLength, minLength, pattern } = rules.props;
  const length = maxLength === undefined && minLength === undefined ? 0 : Array.from(value).length;
  if (maxLength !== undefined && length > maxLength) result.add(tooLong(path, maxLength));
  else if (minLength !== undefined && length < minLength)
    result.add(invalidValue(path, value, `should be at least ${minLength} chars long`));
  else if (rules.pattern && !rules.pattern.test(value))
    result.add(invalidValue(path, value, `should match '${pattern}'`));
  result.matches += 1;
  if (rules.format === "") return;
  result.matches += 1;
  if (formatCheck(rules.format)?.(value) === false)
    result.add(wrongType(path, rules.format, value));
}

const INT32 = 2 ** 31;
const INT64 = 2 ** 63;

function checkNumber(
  value: Integer,
  rules: ValueRules,
  { place: { path }, result }: ValueCheckContext,
): void {
  const { minimum, maximum, exclusiveMinimum, exclusiveMaximum, multipleOf } = rules.props;
  const { format } = rules;
  result.matches += 2;
  if (rules.types.length === 1 && rules.types[0] === "integer") {
    const end = format === "int32" ? INT32 : INT64;
    const form = format === "" ? "(default format)" : `with format ${format}`;
    if (value >= end || value < -end)
      result.add(combinedSchemaError(`Checked value must be of type integer ${form} in ${path}`));
  }
  if (format === "float" && !Number.isFinite(Math.fround(Number(value))))
    result.add(
      combinedSchemaError(`Checked value must be of type number with format float in ${path}`),
    );
  if (multipleOf !== undefined && !isMultiple(value, multipleOf))
    result.add(invalidValue(path, value, `should be a multiple of ${multipleOf}`));
  if (maximum !== undefined && (exclusiveMaximum ? value >= maximum : value > maximum)) {
    const than = exclusiveMaximum ? "less than" : "less than or equal to";
    result.add(invalidValue(path, value, `should be ${than} ${maximum}`));
  }
  if (minimum !== undefined && (exclusiveMinimum ? value <= minimum : value < minimum)) {
    const than = exclusiveMinimum ? "greater than" : "greater than or equal to";
    result.add(invalidValue(path, value, `should be ${than} ${minimum}`));
  }
}

function isMultiple(value: Integer, factor: number): boolean {
  if (typeof value === "bigint" && Number.isInteger(factor)) return value % BigInt(factor) === 0n;
  return Number.isInteger(roundedQuotient(Number(value), factor));
}

/** Divides like Kubernetes, which rounds the result so that 0.3 is a multiple of 0.1. */
function roundedQuotient(value: number, factor: number): number {
  const exact = factor < 1 ? (1 / factor) * value : value / factor;
  const whole = Math.round(exact);
  return Math.abs(exact - whole) < 1e-9 * Math.max(1, Math.abs(whole)) ? whole : exact;
}

function checkList(
  value: readonly unknown[],
  rules: ValueRules,
  { place, result }: ValueCheckContext,
): void {
  const { path } = place;
  const { minItems, maxItems, uniqueItems } = rules.props;
  result.matches += 2;
  if (rules.items) {
    const itemBefore = previousItemFinder(rules.props, place.before);
    for (const [i, item] of value.entries()) {
      const inner = { path: `${path}[${i}]`, before: itemBefore(item) };
      result.merge(checkValue(item, rules.items, inner));
      if (result.isFull) break;
    }
  }
  if (minItems !== undefined && value.length < minItems)
    result.add(invalidValue(path, value.length, `should have at least ${minItems} items`));
  if (maxItems !== undefined && value.length > maxItems)
    result.add(tooMany(path, value.length, maxItems));
  if (
    uniqueItems &&
    value.some((item, i) => value.slice(0, i).some((one) => equalTrees(one, item)))
  )
    result.add(invalidValue(path, "", "shouldn't contain duplicates"));
}

function checkObject(value: Tree, rules: ValueRules, { place, result }: ValueCheckContext): void {
  const { path } = place;
  const { minProperties, maxProperties, required = [] } = rules.props;
  const before = isRecord(place.before?.value) ? place.before.value : {};
  const names = Object.keys(value);
  result.matches += 1;
  if (minProperties !== undefined && names.length < minProperties)
    result.add(
      invalidValue(path, names.length, `should have at least ${minProperties} properties`),
    );
  if (maxProperties !== undefined && names.length > maxProperties)
    result.add(tooMany(path, names.length, maxProperties));
  for (const name of names) {
    const named = rules.property(name);
    const inner = named ?? rules.additional;
    const below = named && path === "" ? name : `${path}.${name}`;
    if (inner) {
      // `kind` and `apiVersion` are always checked, because the stored object was read in the
      // requested version.
      const isKind = path === "" && (name === "kind" || name === "apiVersion");
      const was = Object.hasOwn(before, name) && !isKind ? { value: before[name] } : undefined;
      result.merge(checkValue(value[name], inner, { path: below, before: was }));
    }
  }
  for (const name of required)
    if (!Object.hasOwn(value, name)) result.add(missingField(`${path}.${name}`));
}

/**
 * Checks `allOf`, `anyOf`, `oneOf` and `not`. If several alternatives fail, the errors of the best
 * match are reported.
 */
function checkCombinedSchemas(
  value: unknown,
  rules: ValueRules,
  { place, result }: ValueCheckContext,
): void {
  result.matches += 2;
  if (rules.anyOf.length + rules.oneOf.length + rules.allOf.length === 0 && !rules.not) return;
  const at = JSON.stringify(place.path);
  const tried = (all: readonly ValueRules[]): readonly ValueResult[] =>
    all.map((one) => checkRules(value, one, place));
  if (rules.anyOf.length > 0) {
    const results = tried(rules.anyOf);
    const right = results.find(isValid);
    if (!right) result.add(combinedSchemaError(`${at} must validate at least one schema (anyOf)`));
    result.merge(right ?? bestMatch(results));
  }
  if (rules.oneOf.length > 0) {
    const results = tried(rules.oneOf);
    const right = results.filter(isValid);
    if (right.length !== 1) {
      const found = right.length === 0 ? "none valid" : `${right.length} valid alternatives`;
      const text = `${at} must validate one and only one schema (oneOf). Found ${found}`;
      result.add(combinedSchemaError(text));
    }
    result.merge(right.length === 0 ? bestMatch(results) : (right[0] ?? new ValueResult()));
  }
  if (rules.allOf.length > 0) {
    const results = tried(rules.allOf);
    for (const one of results) result.merge(one);
    const right = results.filter(isValid).length;
    if (right < results.length) {
      const none = right === 0 ? ". None validated" : "";
      result.add(combinedSchemaError(`${at} must validate all the schemas (allOf)${none}`));
    }
  }
  if (rules.not && isValid(checkRules(value, rules.not, place)))
    result.add(combinedSchemaError(`${at} must not validate the schema (not)`));
}

function isValid({ errors }: ValueResult): boolean {
  return errors.length === 0;
}

function bestMatch(results: readonly ValueResult[]): ValueResult {
  return results.reduce((best, one) => (one.matches > best.matches ? one : best));
}
