/** CRC-32C (Castagnoli), the checksum of the Raft log's records, the database's blocks and HashKV. */
import inJavaScript from "crc-32/crc32c.js";

/** Below this size, the call of native code costs more than it saves. */
const NATIVE_BYTES_MIN = 200;

type Crc32c = (bytes: Uint8Array, seed: number) => number;

let native: Crc32c | undefined;

/**
 * CRC-32C of `bytes` from `start` up to `end`, as an unsigned 32-bit number. `seed` is the CRC of
 * the preceding bytes.
 */
export function crc32c(bytes: Uint8Array, seed = 0, start = 0, end: number = bytes.length): number {
  const part = end - start === bytes.length ? bytes : bytes.subarray(start, end);
  if (native && part.length >= NATIVE_BYTES_MIN) return native(part, seed >>> 0);
  return inJavaScript.buf(part, seed) >>> 0;
}

/** Sets a faster implementation for long inputs. The results stay the same. */
export function setNativeCrc32c(implementation: Crc32c): void {
  native = implementation;
}
