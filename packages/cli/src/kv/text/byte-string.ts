/**
 * Byte strings: text with one character (U+0000 to U+00FF) per byte. Typed and piped lines are
 * processed in this form, because keys and values may contain bytes that are not valid UTF-8.
 */
import { decodeUtf8 } from "@sagong/base";

export function toByteString(bytes: Uint8Array): string {
  return Buffer.from(bytes.buffer, bytes.byteOffset, bytes.byteLength).toString("latin1");
}

export function fromByteString(text: string): Uint8Array {
  // Copy the bytes out of the Buffer. Unlike in other arrays, a Buffer's `slice` shares its memory.
  return new Uint8Array(Buffer.from(text, "latin1"));
}

/** Decodes the bytes as UTF-8, for output. */
export function byteStringText(text: string): string {
  return decodeUtf8(fromByteString(text));
}
