/** Checks JSON against the limits for its shape: as a text before it is parsed, or as a value. */
import { MAX_DEPTH_LEVELS, tooDeep } from "../limits.js";

const [QUOTE, BACKSLASH] = [0x22, 0x5c];
const [OPEN_BRACE, CLOSE_BRACE, OPEN_BRACKET, CLOSE_BRACKET] = [0x7b, 0x7d, 0x5b, 0x5d];

/**
 * Checks UTF-8 bytes. Throws `ApiError`, whose message begins with `subject`. Malformed JSON passes:
 * the parser reports it.
 */
export function checkJsonBytes(bytes: Uint8Array, subject: string): void {
  if (bytes.length <= MAX_DEPTH_LEVELS) return;
  let depth = 0;
  for (let i = 0; i < bytes.length; i++) {
    const code = bytes[i];
    if (code === QUOTE) i = endOfString(bytes, i);
    else if (code === OPEN_BRACE || code === OPEN_BRACKET) {
      if (++depth > MAX_DEPTH_LEVELS) throw tooDeep(subject);
    } else if (code === CLOSE_BRACE || code === CLOSE_BRACKET) depth--;
  }
}

/** The position of the closing quote. */
function endOfString(bytes: Uint8Array, start: number): number {
  let end = start + 1;
  while (end < bytes.length && bytes[end] !== QUOTE) end += bytes[end] === BACKSLASH ? 2 : 1;
  return end;
}

/** Like `checkJsonBytes()`, for a value that was not parsed from one JSON text. */
export function checkTree(tree: unknown, subject: string): void {
  const walk = (value: unknown, depth: number): void => {
    if (typeof value !== "object" || value === null) return;
    if (depth >= MAX_DEPTH_LEVELS) throw tooDeep(subject);
    for (const inner of Object.values(value)) walk(inner, depth + 1);
  };
  walk(tree, 0);
}
