/**
 * Packs values with msgpackr, and limits the memory that msgpackr keeps. msgpackr writes all values
 * of the process into one buffer. A large value grows the buffer to four times the value's size,
 * and the buffer never shrinks.
 */
import type { Packr } from "msgpackr";

/**
 * A buffer above this size is replaced after use. Objects of up to 256 KiB do not need such a
 * buffer.
 */
const BUFFER_BYTES_MAX = 1024 * 1024;
const FIRST_BUFFER_BYTES = 64 * 1024;

/** Returns the packed value. `options` are those of `Packr.pack`. */
export function packValue(packr: Packr, value: unknown, options?: number): Uint8Array {
  const bytes = packr.pack(value, options);
  if (bytes.buffer.byteLength > BUFFER_BYTES_MAX) {
    packr.useBuffer(Buffer.allocUnsafeSlow(FIRST_BUFFER_BYTES));
  }
  return bytes;
}

/**
 * Packs a value whose packed size is at most `bytesMax`. A large value gets one buffer of that size.
 * Growing a buffer in steps allocates five times as much, and V8 collects its whole heap whenever
 * a fixed amount of buffers has been allocated.
 */
export function packSizedValue(packr: Packr, value: unknown, bytesMax: number): Uint8Array {
  if (bytesMax > BUFFER_BYTES_MAX) packr.useBuffer(Buffer.allocUnsafeSlow(bytesMax));
  return packValue(packr, value);
}
