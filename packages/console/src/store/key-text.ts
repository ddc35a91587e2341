/**
 * Converts store keys to text that people can read and type. Keys are bytes. A byte that is not
 * printable UTF-8 is escaped like `\x00`, and a backslash is doubled. Pure.
 */
import { concatBytes, decodeUtf8, encodeUtf8, equalBytes } from "@sagong/base";

/** Backslashes, invisible characters, and the replacement for invalid UTF-8. */
const ESCAPED = /[\\\p{C}\p{Zl}\p{Zp}\ufffd]/u;

export function keyText(key: Uint8Array): string {
  const whole = decodeUtf8(key);
  if (!ESCAPED.test(whole)) return whole;
  let text = "";
  for (let at = 0; at < key.length;) {
    const bytes = key.subarray(at, at + characterLength(key[at] ?? 0));
    const character = decodeUtf8(bytes);
    if (!ESCAPED.test(character) && equalBytes(encodeUtf8(character), bytes)) {
      text += character;
      at += bytes.length;
    } else {
      text += character === "\\" ? "\\\\" : escapeOf(key[at] ?? 0);
      at++;
    }
  }
  return text;
}

/** Returns undefined if a backslash is neither doubled nor the beginning of a byte such as `\x00`. */
export function keyBytes(text: string): Uint8Array | undefined {
  const parts: Uint8Array[] = [];
  for (const [part, hex] of text.matchAll(/\\x([\da-fA-F]{2})|\\\\|[^\\]+|\\/g)) {
    if (part === "\\") return undefined;
    if (hex !== undefined) parts.push(Uint8Array.of(Number.parseInt(hex, 16)));
    else parts.push(encodeUtf8(part === "\\\\" ? "\\" : part));
  }
  return concatBytes(parts);
}

/** Length of the UTF-8 character that begins with this byte. */
function characterLength(first: number): number {
  return first < 0xc0 ? 1 : first < 0xe0 ? 2 : first < 0xf0 ? 3 : 4;
}

function escapeOf(byte: number): string {
  return `\\x${byte.toString(16).padStart(2, "0")}`;
}
