/**
 * Assertions for programmer errors, which are always on: a failed one stops the member, so that it
 * does not continue with a broken invariant. Expected refusals are typed errors of the package that
 * refuses.
 */
export class AssertionError extends Error {
  override readonly name: string = "AssertionError";
}

/**
 * Throws `AssertionError` unless `condition` is true. `message` is a sentence with the numbers. It
 * is built on every call, so code that runs for every entry or message throws the error itself.
 */
export function assert(condition: unknown, message: string): asserts condition {
  if (!condition) throw new AssertionError(message);
}

/** Ends an exhaustive `switch`: the compiler proves that no case is missing. */
export function unreachable(value: never, what = "value"): never {
  throw new AssertionError(`Unexpected ${what}: ${JSON.stringify(value)}`);
}

/** Returns `value`, which an invariant guarantees to be present. `message` names the invariant. */
export function assertDefined<T>(value: T | undefined | null, message: string): T {
  if (value === undefined || value === null) throw new AssertionError(message);
  return value;
}
