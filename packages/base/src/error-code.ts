/**
 * Whether an error has one of these codes, as Node's system errors do: ENOENT, EADDRINUSE, … Only
 * the code is checked. In a separate context (node:vm, which jest uses) system errors are not
 * instances of the program's own `Error`.
 */
export function hasCode(
  error: unknown,
  ...codes: readonly string[]
): error is Error & { readonly code: string } {
  return (
    typeof error === "object" &&
    error !== null &&
    "code" in error &&
    codes.some((code) => code === error.code)
  );
}

/** Returns undefined if `call` throws an error with one of the codes. */
export function ignoreCodes<T>(codes: readonly string[], call: () => T): T | undefined {
  try {
    return call();
  } catch (error) {
    if (hasCode(error, ...codes)) return undefined;
    throw error;
  }
}

/** Resolves with undefined if the file does not exist. */
export async function ifExists<T>(call: Promise<T>): Promise<T | undefined> {
  try {
    return await call;
  } catch (error) {
    if (hasCode(error, "ENOENT")) return undefined;
    throw error;
  }
}

/** Returns undefined if the file does not exist. */
export function ifExistsSync<T>(call: () => T): T | undefined {
  return ignoreCodes(["ENOENT"], call);
}
