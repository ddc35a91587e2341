/** Like `instanceof Error`, but also true for an error of another realm, such as Jest's sandbox. */
export function isError(value: unknown): value is Error {
  return value instanceof Error || Error.isError(value);
}
