/** Compares a wanted object with the one in the cluster. Pure. */
import { fieldOf, isTree } from "@sagong/api/codec";

/**
 * Whether `actual` has all values of `wanted`. It may have more fields, which the server or others have set. Lists must
 * have the same length.
 */
export function containsTree(actual: unknown, wanted: unknown): boolean {
  if (Array.isArray(wanted)) {
    return (
      Array.isArray(actual) &&
      actual.length === wanted.length &&
      wanted.every((item, i) => containsTree(actual[i], item))
    );
  }
  if (!isTree(wanted)) return actual === wanted;
  return (
    isTree(actual) &&
    Object.entries(wanted).every(
      ([name, value]) => value === undefined || containsTree(fieldOf(actual, name), value),
    )
  );
}
