/**
 * Byte strings: text with one character (U+0000 to U+00FF) per byte. Typed and piped lines are
 * processed in this form, because keys and values may contain bytes that are not valid UTF-8.
 */
import { isUtf8 } from "node:buffer";
import { decodeUtf8 } from "@sagong/base";
import { throwInvalidInput } from "../kv-error.ts";

export function toByteString(bytes: Uint8Array): string {
  return Buffer.from(bytes.buffer, bytes.byteOffset, bytes.byteLength).toString("latin1");
}

export function fromByteString(text: string): Uint8Array {
  // Copy the bytes out of the Buffer. Unlike in other arrays, a Buffer's `slice` shares its memory.
  return new Uint8Array(Buffer.from(text, "latin1"));
}

/** Decodes bytes that are used as text. Throws `KvError` unless they are UTF-8. */
export function exactText(bytes: Uint8Array, what: string): string {
  if (isUtf8(bytes)) return decodeUtf8(bytes);
  return throwInvalidInput(`${what} has bytes of another encoding, expected UTF-8`);
}

/** `trim()` would also remove the byte 0xa0, with which "à" ends. */
export function trimByteString(text: string): string {
  return /[^\t-\r ](?:.*[^\t-\r ])?/s.exec(text)?.[0] ?? "";
}

/** Decodes the bytes as UTF-8, for output. */
export function byteStringText(text: string): string {
  return decodeUtf8(fromByteString(text));
}
