/** Hashes keys for the filters of the index. The filters are stored, so the hash must never change. */
import { KeyBytes } from "./key-bytes.ts";

const PRIME = 0x01000193; // The prime of FNV.
const SCRATCH = new KeyBytes();
/** A request hashes the same key several times. */
const LAST = { key: "", hash: -1 };

export function hashOfText(key: string): number {
  if (key !== LAST.key || LAST.hash < 0) {
    SCRATCH.setText(key);
    LAST.hash = hashOfKey(SCRATCH);
  }
  LAST.key = key; // Comparing a string with itself is faster than with an equal one.
  return LAST.hash;
}

/**
 * The result is a small integer,
 * so it needs no object of its own. Four independent chains are faster than one, because each
 * multiplication must wait for the previous one in its chain.
 */
export function hashOfKey({ bytes, length }: KeyBytes): number {
  let a = length;
  let b = 1;
  let c = 2;
  let d = 3;
  let i = 0; // All indexes are in range.
  for (const end = length - 3; i < end; i += 4) {
    a = Math.imul(a ^ (bytes[i] as number), PRIME);
    b = Math.imul(b ^ (bytes[i + 1] as number), PRIME);
    c = Math.imul(c ^ (bytes[i + 2] as number), PRIME);
    d = Math.imul(d ^ (bytes[i + 3] as number), PRIME);
  }
  for (; i < length; i++) a = Math.imul(a ^ (bytes[i] as number), PRIME);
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
