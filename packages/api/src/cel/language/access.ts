/**
 * Access to fields and elements of values (cel-go, interpreter/attributes.go). A value such as a
 * number or null has no fields. Testing such a value for a field returns false, although CEL's
 * specification demands an error.
 */
import {
  CelError,
  isList,
  keyOf,
  MapValue,
  NO_OVERLOAD,
  ObjectValue,
  Optional,
  type Value,
} from "./values.ts";

/** `whole.field`. If `whole` is an optional, the result is an optional too. */
export function fieldOf(whole: Value, field: string): Value {
  if (whole instanceof MapValue) return valueOrError(whole.get(field), `no such key: ${field}`);
  if (whole instanceof ObjectValue) return whole.get(field);
  if (whole instanceof Optional) {
    return whole.value === undefined ? whole : itemAt(whole.value, field, { isOptional: true });
  }
  return whole instanceof CelError ? whole : requiredItemAt(whole, field);
}

export function hasField(whole: Value, field: string): Value {
  if (whole instanceof MapValue) return whole.has(field);
  if (whole instanceof ObjectValue) return whole.has(field);
  if (whole instanceof Optional) return whole.value !== undefined && hasField(whole.value, field);
  if (whole instanceof CelError) return whole;
  return isList(whole) ? NO_OVERLOAD : false;
}

/** `whole[key]`. With `isOptional`, a missing element is not an error. */
export function itemAt(
  whole: Value,
  key: Value,
  { isOptional }: { readonly isOptional: boolean } = { isOptional: false },
): Value {
  if (whole instanceof Optional)
    return whole.value === undefined ? whole : itemAt(whole.value, key, { isOptional: true });
  const found = isOptional ? findItem(whole, key) : requiredItemAt(whole, key);
  if (found instanceof CelError || (!isOptional && found !== undefined)) return found;
  return found === undefined ? Optional.none : new Optional(found);
}

/** The element, or undefined if it is missing. */
function findItem(whole: Value, key: Value): Value | undefined {
  if (whole instanceof MapValue) return whole.get(key);
  if (whole instanceof ObjectValue && typeof key === "string") {
    const has = whole.has(key);
    if (has instanceof CelError) return has;
    return has ? whole.get(key) : undefined;
  }
  if (!isList(whole)) return whole instanceof ObjectValue ? NO_OVERLOAD : undefined;
  const index = keyOf(key);
  return typeof index === "bigint" ? whole[Number(index)] : NO_OVERLOAD;
}

function requiredItemAt(whole: Value, key: Value): Value {
  if (isList(whole)) {
    const index = keyOf(key);
    if (typeof index !== "bigint") return NO_OVERLOAD;
    return valueOrError(whole[Number(index)], `index out of bounds: ${index}`);
  }
  if (whole instanceof ObjectValue) return typeof key === "string" ? whole.get(key) : NO_OVERLOAD;
  const found = whole instanceof MapValue ? whole.get(key) : undefined;
  return valueOrError(found, `no such key: ${String(keyOf(key) ?? "")}`);
}

/** The value, or an error if it is undefined. Null is a normal value. */
function valueOrError(value: Value | undefined, why: string): Value {
  return value === undefined ? new CelError(why) : value;
}
