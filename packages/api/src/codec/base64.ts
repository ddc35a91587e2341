/** Base64 (RFC 4648 §4), with the rules and error positions of Go's decoder. */
const ALPHABET = "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789+/";

/** Whether the text is valid base64 for Go's decoder: line breaks anywhere, padding only at the end. */
export function isBase64(text: string): boolean {
  // Checks in separate linear steps, because a single regular expression would backtrack.
  const bare = text.replaceAll(/[\r\n]/g, "");
  if (bare.length % 4 !== 0 || /[^A-Za-z0-9+/=]/.test(bare)) return false;
  const padding = bare.indexOf("=");
  return padding < 0 || (padding >= bare.length - 2 && !/[^=]/.test(bare.slice(padding)));
}

/**
 * Returns the offset at which Go's decoder fails. The text must be one that `isBase64()` rejects.
 */
export function base64ErrorOffset(text: string): number {
  /** Number of characters read in the current group of four. */
  let count = 0;
  for (let at = 0; at < text.length; at++) {
    const char = text.charAt(at);
    if (isLineBreak(char)) continue;
    if (ALPHABET.includes(char)) count = (count + 1) % 4;
    else if (char === "=" && count >= 2) return paddingErrorOffset(text, at, count);
    else return at;
  }
  return text.length - count;
}

function paddingErrorOffset(text: string, first: number, count: number): number {
  const second = skipLineBreaks(text, first + 1);
  if (count === 3) return second;
  if (second === text.length) return second;
  return text[second] === "=" ? skipLineBreaks(text, second + 1) : second - 1;
}

function skipLineBreaks(text: string, start: number): number {
  let at = start;
  while (at < text.length && isLineBreak(text.charAt(at))) at++;
  return at;
}

function isLineBreak(char: string): boolean {
  return char === "\n" || char === "\r";
}

/** Matches if the last character has no unused bits set. */
const CANONICAL_END = /(?:^|[^=]|[AQgw]==|[AEIMQUYcgkosw048]=)$/;

/** Re-encodes the text as Go does: on one line, with unused bits cleared. */
export function canonicalBase64(text: string): string {
  const isCanonical = !/[\r\n]/.test(text) && CANONICAL_END.test(text);
  return isCanonical ? text : decodeBase64(text).toBase64();
}

/** Number of bytes that a valid base64 text encodes. */
export function base64ByteLength(text: string): number {
  return Math.floor((text.replaceAll(/[\r\n=]/g, "").length * 3) / 4);
}

/** Never throws: it skips what `isBase64()` refuses, such as the placeholder of a hidden value. */
export function decodeBase64(text: string): Uint8Array {
  const bare = text.replaceAll(/[^A-Za-z0-9+/]/g, "");
  return Uint8Array.fromBase64(bare.length % 4 === 1 ? bare.slice(0, -1) : bare);
}
