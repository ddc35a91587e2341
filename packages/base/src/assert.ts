/**
 * Assertions for programmer errors. They are always on. A failed assertion stops the member, so
 * that it does not continue with a broken invariant. For expected refusals, each package has its
 * own typed errors.
 */
export class AssertionError extends Error {
  override readonly name: string = "AssertionError";
}

/**
 * Throws `AssertionError` unless `condition` is true. `message` is a sentence that includes the
 * relevant numbers. The message is built on every call, so code that runs for every entry or
 * message should throw the error itself.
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
