/**
 * Checks a decoded JSON tree against its type. Lists unknown and duplicate fields, which Strict
 * validation refuses and Warn reports. Refuses wrong types with the message of Go's decoder.
 */
import { isRecord } from "@sagong/base";
import { MAX_QUANTITY_CHARACTERS } from "../limits.ts";
import { parseQuantity, QUANTITY_ERROR } from "../meta/quantity.ts";
import { canonicalTime } from "../meta/time-text.ts";
import { isListType, type Schema, type TypeFacts, type TypeRef } from "../schema/schema.ts";
import { zeroValue } from "../schema/zero-value.ts";
import { base64ErrorOffset, canonicalBase64, isBase64 } from "./base64.ts";
import { isInteger, isNumber } from "./integer.ts";
import { writeJson } from "./json.ts";
import type { Occurrences, WholeFloats } from "./json-parser.ts";
import type { Tree } from "./json-tree.ts";
import { shortName } from "./message-layout.ts";

const SCHEMA_PROPS = "io.k8s.apiextensions-apiserver.pkg.apis.apiextensions.v1.JSONSchemaProps";

/** Maximum nesting depth, because the check is recursive. */
const MAX_DEPTH = 200;

export interface FieldCheck {
  /** Errors in document order: `unknown field "spec.replica"`, `duplicate field "spec.paused"`, … */
  readonly strictErrors: readonly string[];
  /** The tree without unknown fields. */
  readonly value: unknown;
}

/** A value of the wrong type for its field. The caller adds the object's name. */
export class FieldTypeError extends Error {
  override readonly name: string = "FieldTypeError";
}

export interface CheckedTree {
  readonly value: unknown;
  readonly occurrences?: Occurrences | undefined;
  readonly wholeFloats?: WholeFloats | undefined;
  /** A valid tree from which `value` was derived. Parts that are identical in both are not checked again. */
  readonly done?: unknown;
}

/** Checks the tree. Throws `FieldTypeError`. */
export function checkFields(
  schema: Schema,
  typeName: string,
  { value, occurrences = new Map(), wholeFloats = new Map(), done }: CheckedTree,
): FieldCheck {
  const strictErrors: string[] = [];
  const walker = new FieldChecker(schema, { strictErrors, occurrences, wholeFloats });
  return { value: walker.type(typeName, value, { path: "", owner: "", done }), strictErrors };
}

interface FieldContext {
  readonly path: string;
  /** The full name of the type that contains the field, for messages. */
  readonly owner: string;
  readonly done: unknown;
}

class FieldChecker {
  readonly #schema: Schema;
  readonly #strictErrors: string[];
  readonly #occurrences: Occurrences;
  readonly #wholeFloats: WholeFloats;
  #depth = 0;

  constructor(
    schema: Schema,
    {
      strictErrors,
      occurrences,
      wholeFloats,
    }: {
      strictErrors: string[];
      readonly occurrences: Occurrences;
      readonly wholeFloats: WholeFloats;
    },
  ) {
    this.#schema = schema;
    this.#strictErrors = strictErrors;
    this.#occurrences = occurrences;
    this.#wholeFloats = wholeFloats;
  }

  type(name: string, value: unknown, place: FieldContext): unknown {
    if (name === typeof value) return value;
    const facts = this.#schema.typeOf(name);
    if (!facts) return this.#checkScalar(name, value, place);
    if (!facts.fields)
      return this.#checkOpaque(
        { name: shortName(name), type: facts.type, format: facts.format },
        value,
        place,
      );
    if (!isRecord(value))
      throw typeMismatchError(value, `struct`, { ...place, owner: place.owner || name });
    if (++this.#depth > MAX_DEPTH)
      throw new FieldTypeError(`the body is nested more than ${MAX_DEPTH} deep`);
    const result: Record<string, unknown> = {};
    const occurrences = this.#occurrences.get(value);
    const seen = occurrences && new Set<string>();
    for (const [key, inner] of occurrences ?? Object.entries(value)) {
      // The table is a plain object, so inherited properties such as `toString` must not count as fields.
      const field = Object.hasOwn(facts.fields, key) ? facts.fields[key] : undefined;
      // Most values are strings and bools, which need no path.
      if (!seen && isPlainValue(inner, field?.type)) {
        result[key] = inner;
        continue;
      }
      // A client in this process skips JSON, but must not send what refuses to be encoded.
      if (typeof inner === "function") writeJson(value);
      const path = place.path === "" ? key : `${place.path}.${key}`;
      if (seen?.has(key)) {
        // A duplicate unknown field is only reported as unknown.
        if (field) this.#strictErrors.push(`duplicate field "${path}"`);
      } else if (!field) this.#strictErrors.push(`unknown field "${path}"`);
      seen?.add(key);
      if (field && inner !== null && inner !== undefined)
        result[key] = this.#checkTypeRef(field.type, inner, {
          path,
          owner: name,
          done: childOf(place.done, key),
        });
    }
    this.#depth--;
    return result;
  }

  #checkTypeRef(type: TypeRef, value: unknown, place: FieldContext): unknown {
    if (value === place.done && !this.#wholeFloats.has(place.path)) return value;
    if (typeof type === "string") return this.type(type, value, place);
    if (isListType(type)) {
      if (!Array.isArray(value)) throw typeMismatchError(value, "slice", place);
      return value.map((item, i) =>
        this.#checkItem(type[0], item, {
          path: `${place.path}[${i}]`,
          owner: place.owner,
          done: childOf(place.done, i),
        }),
      );
    }
    if (!isRecord(value)) throw typeMismatchError(value, "map", place);
    return this.#checkMap(type["*"], value, place);
  }

  #checkMap(type: TypeRef, value: Tree, place: FieldContext): Tree {
    const result: Record<string, unknown> = {};
    const add = (key: string, item: unknown): void => {
      const path = `${place.path}.${key}`;
      if (key === "__proto__") throw new FieldTypeError(`the key "__proto__" is not accepted`);
      if (occurrences && Object.hasOwn(result, key))
        this.#strictErrors.push(`duplicate field "${path}"`);
      result[key] = this.#checkItem(type, item, {
        path,
        owner: place.owner,
        done: childOf(place.done, key),
      });
    };
    const occurrences = this.#occurrences.get(value);
    if (occurrences) for (const [key, item] of occurrences) add(key, item);
    else for (const key of Object.keys(value)) add(key, value[key]);
    return result;
  }

  /**
   * A null item in a list or map becomes the type's zero value, as in Go. Null fields are omitted.
   */
  #checkItem(type: TypeRef, value: unknown, place: FieldContext): unknown {
    return value === null ? zeroValue(this.#schema, type) : this.#checkTypeRef(type, value, place);
  }

  #checkScalar(name: string, value: unknown, place: FieldContext): unknown {
    const [kind, format] = name.split(":");
    switch (kind) {
      case "string":
        if (typeof value !== "string")
          throw typeMismatchError(value, format === "byte" ? "[]byte" : "string", place);
        if (format === "byte" && !isBase64(value)) {
          throw new FieldTypeError(`illegal base64 data at input byte ${base64ErrorOffset(value)}`);
        }
        return format === "byte" ? canonicalBase64(value) : value;
      case "boolean":
        if (typeof value !== "boolean") throw typeMismatchError(value, "bool", place);
        return value;
      case "integer":
        this.#refuseFloat(format ?? "int", place);
        if (format === "int32" ? !isInt32(value) : !isInteger(value))
          throw typeMismatchError(value, format ?? "int", place);
        return value;
      case "number":
        if (typeof value === "bigint") return Number(value);
        if (typeof value !== "number") throw typeMismatchError(value, "float64", place);
        return value;
      default:
        return value; // Types that can hold anything.
    }
  }

  /** Refuses an integer that is written as a float, for example `1.0`. */
  #refuseFloat(wanted: string, place: FieldContext): void {
    const text = this.#wholeFloats.size === 0 ? undefined : this.#wholeFloats.get(place.path);
    if (text !== undefined) throw fieldTypeError(`number ${text}`, wanted, place);
  }

  /** Checks types that have their own parser and appear as a single JSON value. */
  #checkOpaque(
    facts: {
      readonly name: string;
      readonly type: TypeFacts["type"];
      readonly format: TypeFacts["format"];
    },
    value: unknown,
    place: FieldContext,
  ): unknown {
    if (facts.name === "JSONSchemaPropsOrBool" && !isRecord(value) && typeof value !== "boolean")
      throw new FieldTypeError(`boolean or JSON schema expected in ${place.path}`);
    if (facts.name.startsWith("JSONSchemaPropsOr") && isRecord(value))
      return this.type(SCHEMA_PROPS, value, place);
    if (facts.format === "int-or-string") {
      this.#refuseFloat("int32", place);
      if (typeof value === "string" || isInt32(value)) return value;
      throw typeMismatchError(value, isNumber(value) ? "int32" : "intstr.IntOrString", place);
    }
    if (facts.format === "date-time") {
      const time = typeof value === "string" ? canonicalTime(value, facts.name) : undefined;
      if (time !== undefined) return time;
      throw new FieldTypeError(
        `parsing time ${writeJson(value)} in ${place.path}: expected RFC 3339, as 2006-01-02T15:04:05Z`,
      );
    }
    if (facts.type === "string") {
      // A quantity can also be written as a number.
      const text = isNumber(value) ? String(value) : value;
      if (typeof text !== "string") throw typeMismatchError(value, "string", place);
      if (facts.name === "Quantity") checkQuantity(text, place);
      return text;
    }
    return value;
  }
}

function isPlainValue(value: unknown, type: TypeRef | undefined): boolean {
  if (typeof value === "string") return type === "string";
  return typeof value === "boolean" && type === "boolean";
}

function checkQuantity(text: string, { path }: FieldContext): void {
  if (parseQuantity(text) !== undefined) return;
  throw new FieldTypeError(
    text.length > MAX_QUANTITY_CHARACTERS
      ? `${path} has ${text.length} characters: the limit for a quantity is ${MAX_QUANTITY_CHARACTERS}`
      : `${QUANTITY_ERROR}, and ${path} is ${JSON.stringify(text)}`,
  );
}

function isInt32(value: unknown): boolean {
  return typeof value === "number" && value === (value | 0);
}

function typeMismatchError(value: unknown, wanted: string, place: FieldContext): Error {
  const got = Array.isArray(value) ? "array" : value === null ? "null" : typeof value;
  const kind = got === "boolean" ? "bool" : got === "bigint" ? "number" : got;
  // Like Go, the message does not show a number that was sent for a string field. The number may be
  // a password.
  const isQuoted = kind === "number" && wanted !== "string" && wanted !== "[]byte";
  return fieldTypeError(isQuoted ? `number ${String(value)}` : kind, wanted, place);
}

function fieldTypeError(shown: string, wanted: string, { path, owner }: FieldContext): Error {
  const field = path === "" ? shortName(owner) : `${shortName(owner)}.${path}`;
  return new FieldTypeError(
    `json: cannot unmarshal ${shown} into Go struct field ${field} of type ${wanted}`,
  );
}

function childOf(done: unknown, step: string | number): unknown {
  // Indexing a scalar gives undefined.
  const parts = done as Readonly<Record<string | number, unknown>> | null | undefined;
  return parts?.[step];
}
