/**
 * Decodes the files that people write. They are UTF-8, unless a byte order mark says UTF-16, as
 * after PowerShell's `>`.
 */
import { isUtf8 } from "node:buffer";
import { readFileSync } from "node:fs";
import { getBOMEncoding } from "@exodus/bytes/encoding-lite.js";

export interface TextOptions {
  readonly ErrorType?: new (message: string) => Error;
  /** Whether lines that begin with `#` may have any encoding, as in Docker's files. */
  readonly skipsComments?: boolean;
}

/** Throws if the file cannot be read, or like `decodeText()`. */
export function readTextFile(path: string, options?: TextOptions): string {
  return decodeText(readFileSync(path), path, options);
}

/** For files of which only ASCII matters, such as PEM. Invalid bytes become U+FFFD. */
export function readAsciiFile(path: string): string {
  return decode(readFileSync(path));
}

/** Throws if the bytes have another encoding, whose letters would be read wrongly. */
export function decodeText(
  bytes: Uint8Array,
  source: string,
  { ErrorType = Error, skipsComments = false }: TextOptions = {},
): string {
  const text = decode(bytes);
  // U+FFFD stands for invalid bytes. Zeros come from UTF-32, or from UTF-16 without its mark.
  const damage = isUtf8(bytes) ? /\0/ : /[\0\uFFFD]/;
  const checked = skipsComments ? text.replaceAll(/^[ \t]*#[^\0\r\n]*/gm, "") : text;
  const at = checked.search(damage);
  if (at < 0) return text;
  const line = checked.slice(0, at).split("\n").length;
  throw new ErrorType(`cannot read ${source}: line ${line} is not UTF-8: save the file as UTF-8`);
}

/** The "decode" of the WHATWG Encoding Standard. Node's decoder removes the mark. */
function decode(bytes: Uint8Array): string {
  return new TextDecoder(getBOMEncoding(bytes) ?? "utf-8").decode(bytes);
}
