/** A header field, and its size in HPACK. */

/**
 * Ways to store a field (RFC 7541 §6.2, §7.1.3): `incremental` adds it to the dynamic table,
 * and `without` does not. `never` also forbids this to every later hop (for passwords and tokens).
 */
export type HeaderIndexing = "incremental" | "without" | "never";

export interface HeaderField {
  /** Octets as characters U+0000 to U+00FF, in lower case (RFC 9113 §8.2). */
  readonly name: string;
  /** Octets as characters U+0000 to U+00FF. */
  readonly value: string;
  /** Default: "without". A decoder sets this only for fields that were received as "never". */
  readonly indexing?: HeaderIndexing;
}

/**
 * Overhead that counts towards every field's size, on top of its octets (RFC 7541 §4.1, RFC 9113
 * §6.5.2).
 */
const FIELD_OVERHEAD_BYTES = 32;

export function fieldBytes({ name, value }: HeaderField): number {
  return name.length + value.length + FIELD_OVERHEAD_BYTES;
}
