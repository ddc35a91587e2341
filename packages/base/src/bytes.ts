/**
 * Operations on byte strings without Node's Buffer, so that pure code can use them: order,
 * prefixes, UTF-8. Bytes are compared as unsigned numbers, like etcd's keys.
 */

// Browsers and Node both have these two classes. Importing their type packages would make the whole
// platform visible here.
declare const TextEncoder: new () => { encode(text: string): Uint8Array };
declare const TextDecoder: new (
  label: "utf-8",
  options: { readonly ignoreBOM: boolean },
) => { decode(bytes: Uint8Array): string };

/** Undefined in browsers. */
declare const Buffer:
  | { allocUnsafeSlow(length: number): { readonly buffer: ArrayBufferLike } }
  | undefined;

const ENCODER = new TextEncoder();
// With `ignoreBOM` a byte order mark stays in the text.
const DECODER = new TextDecoder("utf-8", { ignoreBOM: true });

/** Below this size, a zero-filled array is faster to allocate than an uninitialized one. */
const UNINITIALIZED_BYTES_MIN = 4_096;

export const EMPTY_BYTES: Uint8Array = new Uint8Array(0);

/**
 * Allocates memory without clearing it. The caller must write all of it before anyone reads it.
 * Clearing large arrays would cost a few percent of a store's time.
 */
export function uninitializedBytes(length: number): Uint8Array {
  if (length < UNINITIALIZED_BYTES_MIN || typeof Buffer === "undefined") {
    return new Uint8Array(length);
  }
  // A plain array, because a Buffer's `subarray` is slower and its `slice` does not copy.
  return new Uint8Array(Buffer.allocUnsafeSlow(length).buffer);
}

/**
 * Returns a negative number if `a` sorts before `b`, zero if they are equal, and a positive number
 * otherwise.
 */
export function compareBytes(a: Uint8Array, b: Uint8Array): number {
  const length = Math.min(a.length, b.length);
  for (let i = 0; i < length; i++) {
    // In range: i is below both lengths.
    const difference = (a[i] as number) - (b[i] as number);
    if (difference !== 0) return difference;
  }
  return a.length - b.length;
}

export function equalBytes(a: Uint8Array, b: Uint8Array): boolean {
  return a.length === b.length && compareBytes(a, b) === 0;
}

export function startsWithBytes(bytes: Uint8Array, prefix: Uint8Array): boolean {
  if (bytes.length < prefix.length) return false;
  for (let i = 0; i < prefix.length; i++) if (bytes[i] !== prefix[i]) return false;
  return true;
}

/** The total length of all parts. */
export function totalByteLength(parts: readonly Uint8Array[]): number {
  let bytes = 0;
  for (const part of parts) bytes += part.length;
  return bytes;
}

export function concatBytes(parts: readonly Uint8Array[]): Uint8Array {
  const length = totalByteLength(parts);
  const result = new Uint8Array(length);
  let offset = 0;
  for (const part of parts) {
    result.set(part, offset);
    offset += part.length;
  }
  return result;
}

/**
 * The smallest key after all keys that start with `prefix`: etcd's range_end of a prefix range. An
 * empty or all-0xff prefix has no such key. The result is then `"\0"`, which means "to the end" in
 * etcd.
 */
export function prefixEnd(prefix: Uint8Array): Uint8Array {
  for (let i = prefix.length - 1; i >= 0; i--) {
    const byte = prefix[i] as number; // The loop keeps the index in range.
    if (byte < 0xff) {
      const end = new Uint8Array(prefix.subarray(0, i + 1)); // A Buffer's slice() would not copy.
      end[i] = byte + 1;
      return end;
    }
  }
  return new Uint8Array(1);
}

/** UTF-8 of `text`; a lone surrogate becomes U+FFFD (WHATWG Encoding, "TextEncoder"). */
export function encodeUtf8(text: string): Uint8Array {
  return ENCODER.encode(text);
}

/** Decodes UTF-8 `bytes`. A byte order mark is kept, and ill-formed sequences become U+FFFD. */
export function decodeUtf8(bytes: Uint8Array): string {
  return DECODER.decode(bytes);
}
