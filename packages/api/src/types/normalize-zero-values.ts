/**
 * Normalizes empty fields like Kubernetes. A Go struct cannot distinguish an empty field from a
 * missing one. Its JSON encoder therefore omits an empty optional field (`omitempty`) and always
 * writes a required one. Clients depend on this: protobuf bodies contain every zero, manifests say
 * `hostNetwork: false`, and a removed label must not leave `labels: {}` behind. Rules depend on it
 * too: a missing `weight` is a weight of 0.
 *
 * A field whose Go type is a pointer keeps its zero and can be missing: `replicas: 0` does not mean
 * that `replicas` is not set.
 */
import { isRecord } from "@sagong/base";
import type { Tree } from "../codec/json-tree.ts";
import { type FieldFacts, isListType, type Schema, type TypeRef } from "../schema/schema.ts";
import { zeroValue } from "../schema/zero-value.ts";
import { mapTypes } from "./map-types.ts";

type Fields = Readonly<Record<string, FieldFacts>>;

/**
 * Removes empty optional fields and adds missing required ones. Returns the same object if nothing
 * changes. Unknown fields stay as they are. `done` is an object that is already normalized; parts
 * shared with it are skipped.
 */
export function normalizeZeroValues<T extends object>(
  schema: Schema,
  typeName: string,
  object: T,
  done?: object,
): T {
  return mapTypes({ schema, typeName, done }, object, (type, value) => {
    const fields = schema.typeOf(type)?.fields;
    return fields && isRecord(value)
      ? withRequiredFields(schema, fields, withoutEmptyFields(fields, value))
      : value;
  });
}

function withoutEmptyFields(fields: Fields, message: Tree): Tree {
  let empty: Set<string> | undefined;
  for (const key in message) {
    const value = message[key];
    // Most values are texts or numbers that are not zero.
    if (value === undefined || (value && typeof value !== "object")) continue;
    const field = Object.hasOwn(fields, key) ? fields[key] : undefined;
    if (field && !field.required && !field.keepsZero && isEmpty(field.type, value))
      (empty ??= new Set()).add(key);
  }
  if (!empty) return message;
  return Object.fromEntries(Object.entries(message).filter(([key]) => !empty.has(key)));
}

/**
 * Whether the value is an empty list or map, or the zero of a scalar. Structs are never empty:
 * `emptyDir: {}` has a meaning.
 */
function isEmpty(type: TypeRef, value: unknown): boolean {
  if (typeof type === "string") return value === "" || value === 0 || value === false;
  if (isListType(type)) return Array.isArray(value) && value.length === 0;
  return isRecord(value) && Object.keys(value).length === 0;
}

function withRequiredFields(schema: Schema, fields: Fields, message: Tree): Tree {
  let complete: Record<string, unknown> | undefined;
  for (const [key, zero] of requiredZeroValues(schema, fields))
    if (message[key] === undefined) (complete ??= { ...message })[key] = zero;
  return complete ?? message;
}

type Zeros = readonly (readonly [field: string, zero: unknown])[];

const known = new WeakMap<Fields, Zeros>();

/** Computed once per type, because every part of every written object needs it. */
function requiredZeroValues(schema: Schema, fields: Fields): Zeros {
  let zeros = known.get(fields);
  if (!zeros) {
    zeros = Object.entries(fields).flatMap(([key, { type, required, keepsZero, isStruct }]) => {
      // Go writes null for some fields, which means the same as a missing field.
      const isThere = isStruct || (required && !keepsZero);
      const zero = isThere ? zeroValue(schema, type) : null;
      return zero === null ? [] : [[key, zero] as const];
    });
    known.set(fields, zeros);
  }
  return zeros;
}
