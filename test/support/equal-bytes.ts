/** Compares equal bytes natively. vitest would list and compare each index as a property. */
import { expect } from "vitest";

expect.addEqualityTesters([areEqualBytes]);

/** Returns undefined for all other values, which leaves the decision to vitest. */
function areEqualBytes(one: unknown, other: unknown): true | undefined {
  if (!(one instanceof Uint8Array && other instanceof Uint8Array)) return undefined;
  return (one.constructor === other.constructor && Buffer.compare(one, other) === 0) || undefined;
}
