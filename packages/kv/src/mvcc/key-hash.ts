/**
 * Hashes keys for the index. A member picks a new seed at each start, so that no set of keys
 * collides on every member.
 */

/** The position of a key in an array of bytes. */
export interface ByteRange {
  readonly start: number;
  readonly end: number;
}

const PRIME = 0x01000193; // The prime of FNV.

/**
 * Hashes a key given as text. `hashOfBytes` returns the same hash. The result is a small integer,
 * so it needs no object of its own. Four independent chains are faster than one, because each
 * multiplication must wait for the previous one in its chain.
 */
export function hashOfText(key: string, seed = 0): number {
  const { length } = key;
  let a = length ^ seed;
  let b = 1 ^ seed;
  let c = 2 ^ seed;
  let d = 3 ^ seed;
  let i = 0;
  for (const end = length - 3; i < end; i += 4) {
    a = Math.imul(a ^ key.charCodeAt(i), PRIME);
    b = Math.imul(b ^ key.charCodeAt(i + 1), PRIME);
    c = Math.imul(c ^ key.charCodeAt(i + 2), PRIME);
    d = Math.imul(d ^ key.charCodeAt(i + 3), PRIME);
  }
  for (; i < length; i++) a = Math.imul(a ^ key.charCodeAt(i), PRIME);
  return combineHashes(a, b, c, d);
}

/** Returns the same hash for a key given as bytes. The loops keep every index in range. */
export function hashOfBytes(bytes: Uint8Array, { start, end }: ByteRange, seed = 0): number {
  let a = (end - start) ^ seed;
  let b = 1 ^ seed;
  let c = 2 ^ seed;
  let d = 3 ^ seed;
  let i = start;
  for (const last = end - 3; i < last; i += 4) {
    a = Math.imul(a ^ (bytes[i] as number), PRIME);
    b = Math.imul(b ^ (bytes[i + 1] as number), PRIME);
    c = Math.imul(c ^ (bytes[i + 2] as number), PRIME);
    d = Math.imul(d ^ (bytes[i + 3] as number), PRIME);
  }
  for (; i < end; i++) a = Math.imul(a ^ (bytes[i] as number), PRIME);
  return combineHashes(a, b, c, d);
}

// oxlint-disable-next-line max-params -- four numbers that have no names
function combineHashes(a: number, b: number, c: number, d: number): number {
  let hash = Math.imul(a ^ (b >>> 15), 0x2c1b3c6d) ^ Math.imul(c ^ (d >>> 13), 0x297a2d39);
  // Spreads the last characters over all bits.
  hash = Math.imul(hash ^ (hash >>> 15) ^ d, 0x2c1b3c6d) ^ b;
  hash = Math.imul(hash ^ (hash >>> 13), 0x297a2d39);
  return (hash ^ (hash >>> 16)) >>> 1;
}
