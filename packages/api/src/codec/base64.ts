/** Base64 (RFC 4648 §4) without Node's Buffer. */
const ALPHABET = "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789+/";

export function encodeBase64(bytes: Uint8Array): string {
  let text = "";
  for (let i = 0; i < bytes.length; i += 3) {
    const [a = 0, b, c] = [bytes[i], bytes[i + 1], bytes[i + 2]];
    const bits = (a << 16) | ((b ?? 0) << 8) | (c ?? 0);
    text += ALPHABET.charAt(bits >> 18) + ALPHABET.charAt((bits >> 12) & 63);
    text += b === undefined ? "=" : ALPHABET.charAt((bits >> 6) & 63);
    text += c === undefined ? "=" : ALPHABET.charAt(bits & 63);
  }
  return text;
}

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
  return isCanonical ? text : encodeBase64(decodeBase64(text));
}

/** Number of bytes that a valid base64 text encodes. */
export function base64ByteLength(text: string): number {
  return Math.floor((text.replaceAll(/[\r\n=]/g, "").length * 3) / 4);
}

/** Decodes a text that `isBase64()` accepts. */
export function decodeBase64(text: string): Uint8Array {
  const bare = text.replaceAll(/[\r\n=]/g, "");
  const bytes = new Uint8Array(base64ByteLength(bare));
  let bits = 0;
  let length = 0;
  for (let i = 0; i < bare.length; i++) {
    bits = ((bits << 6) | ALPHABET.indexOf(bare.charAt(i))) & 0xffffff;
    // In each group of four characters, the last three each complete a byte.
    const spare = (6 * (i + 1)) % 8;
    if (spare < 6) bytes[length++] = (bits >> spare) & 0xff;
  }
  return bytes;
}
