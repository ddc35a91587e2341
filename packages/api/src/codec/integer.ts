/**
 * An integer in a Kubernetes object. An int64 can have more digits than a JavaScript number can
 * hold. Safe integers are a `number`, and all others are a `bigint`. Each value has only one form,
 * so `===` compares integers correctly.
 */
export type Integer = number | bigint;

const TWO_63 = 2 ** 63;

/** The value of a JSON number. An integer beyond int64 becomes the nearest double, as in Go. */
export function numberOf(text: string): Integer {
  const value = Number(text);
  if (Number.isSafeInteger(value) || Math.abs(value) > TWO_63 || !/^-?\d+$/.test(text))
    return value;
  return integerOf(BigInt(text));
}

/** Converts a bigint to the form used in objects. */
export function integerOf(value: bigint): Integer {
  const isExact = value >= Number.MIN_SAFE_INTEGER && value <= Number.MAX_SAFE_INTEGER;
  return isExact || value !== BigInt.asIntN(64, value) ? Number(value) : value;
}

/** Whether the value is a JSON number, integer or float. */
export function isNumber(value: unknown): value is Integer {
  return typeof value === "number" || typeof value === "bigint";
}

/** Whether a value fits in an int64 field. */
export function isInteger(value: unknown): value is Integer {
  if (typeof value === "bigint") return true;
  // Clients also send rounded large numbers, for example a time in nanoseconds.
  return Number.isInteger(value) && Math.abs(Number(value)) < TWO_63;
}

/** Parses decimal digits like Go's strconv.ParseInt. Undefined for any other text and for values beyond int64. */
export function parseInteger(text: string): Integer | undefined {
  if (!/^[-+]?\d+$/.test(text)) return undefined;
  const value = numberOf(text.replace("+", ""));
  return isInteger(value) ? value : undefined;
}

/**
 * Adds one to the integer. The result keeps the argument's type, because the generated types
 * declare `Integer` fields as `number`.
 */
export function increment<T extends Integer>(value: T): T {
  const next = value < Number.MAX_SAFE_INTEGER ? Number(value) + 1 : integerOf(BigInt(value) + 1n);
  return next as T;
}

/** Comparison function for `toSorted()`. */
export function compareIntegers(a: Integer, b: Integer): number {
  return a < b ? -1 : Number(a > b);
}
