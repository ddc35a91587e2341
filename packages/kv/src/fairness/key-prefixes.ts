/** Finds the prefix under which the load of a key is counted. */
import { toBinaryString } from "../mvcc/binary-string.ts";

/** Enough for a resource and a namespace: `/registry/pods/default/`. */
const SEGMENTS_MAX = 3;
const PREFIX_BYTES_MAX = 96;
const [SLASH, ZERO, NINE, COLON] = [0x2f, 0x30, 0x39, 0x3a];

export class KeyPrefixes {
  /** Consecutive requests often have the same prefix, which then needs no new string. */
  #last = "";

  /**
   * Returns the key up to its third `/` or `:`, or up to the last one if it has fewer. A key without
   * them ends before its first digit. The result is a binary string.
   */
  of(key: Uint8Array): string {
    const length = prefixLength(key);
    const last = this.#last;
    let same = 0;
    while (same < length && key[same] === last.charCodeAt(same)) same++;
    if (same < length || last.length > length) this.#last = toBinaryString(key.subarray(0, length));
    return this.#last;
  }
}

function prefixLength(key: Uint8Array): number {
  const end = Math.min(key.length, PREFIX_BYTES_MAX);
  let length = 0;
  for (let at = 1, segments = 0; at < end && segments < SEGMENTS_MAX; at++) {
    if (key[at] !== SLASH && key[at] !== COLON) continue;
    length = at + 1;
    segments++;
  }
  if (length > 0) return length;
  const digit = key.findIndex((byte, at) => at === end || (byte >= ZERO && byte <= NINE));
  return digit < 0 ? end : digit;
}
