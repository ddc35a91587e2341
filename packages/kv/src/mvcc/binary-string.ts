/**
 * Keys in memory are strings with one character per byte. V8 stores them as bytes, and compares and
 * hashes them natively. Their order is the order of the bytes.
 */
const CHUNK = 4_096;
/** A loop writes this many characters faster than a call of Node. */
const LOOP_BYTES_MAX = 48;

interface NativeMethods {
  readonly latin1Slice?: (this: Uint8Array, start: number, end: number) => string;
  readonly latin1Write?: (this: Uint8Array, text: string, at: number, length: number) => number;
}

/** Node converts such strings several times as fast as JavaScript code. */
const { latin1Slice: nativeSlice, latin1Write: nativeWrite } = findNativeMethods();

function findNativeMethods(): NativeMethods {
  const buffer: unknown = Reflect.get(globalThis, "Buffer");
  return typeof buffer === "function" ? buffer.prototype : {};
}

export function toBinaryString(bytes: Uint8Array, start = 0, end: number = bytes.length): string {
  if (nativeSlice) return nativeSlice.call(bytes, start, end);
  let text = "";
  for (let at = start; at < end; at += CHUNK)
    text += fromCharCodes(bytes.subarray(at, Math.min(at + CHUNK, end)));
  return text;
}

/** Ten times as fast as spreading the array, which would use its iterator. */
export function fromCharCodes(bytes: Uint8Array): string {
  const text: string = Reflect.apply(String.fromCharCode, undefined, bytes);
  return text;
}

export function fromBinaryString(text: string): Uint8Array {
  const bytes = new Uint8Array(text.length);
  for (let i = 0; i < text.length; i++) bytes[i] = text.charCodeAt(i);
  return bytes;
}

/** `into` must have room for the text. Returns the offset after the text. */
export function writeBinaryString(text: string, into: Uint8Array, at: number): number {
  if (nativeWrite && text.length > LOOP_BYTES_MAX) nativeWrite.call(into, text, at, text.length);
  else for (let i = 0; i < text.length; i++) into[at + i] = text.charCodeAt(i);
  return at + text.length;
}

/** Returns the number of leading bytes in which two keys are equal. */
export function commonLength(a: string, b: string): number {
  const end = Math.min(a.length, b.length);
  let i = 0;
  while (i < end && a.charCodeAt(i) === b.charCodeAt(i)) i++;
  return i;
}
