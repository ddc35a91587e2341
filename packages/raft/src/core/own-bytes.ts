/**
 * Copy a view if its backing array is more than this many times larger, instead of keeping the
 * array alive.
 */
const PINNED_FACTOR = 2;

/**
 * Returns `bytes` as a plain Uint8Array, because a Buffer's `slice` does not copy. A small view of
 * a large array, such as a socket's buffer or a file, is copied. Otherwise the view would keep the
 * large array in memory for as long as the log has the entry.
 */
export function toOwnedBytes(bytes: Uint8Array): Uint8Array {
  if (bytes.buffer.byteLength > PINNED_FACTOR * bytes.length) return new Uint8Array(bytes);
  if (bytes.constructor === Uint8Array) return bytes;
  return new Uint8Array(bytes.buffer, bytes.byteOffset, bytes.byteLength);
}
