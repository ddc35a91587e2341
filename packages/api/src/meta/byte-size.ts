/** Limits for the size of strings in UTF-8. */
import { encodeUtf8 } from "@sagong/base";

/** Maximum UTF-8 bytes per UTF-16 unit. */
const MAX_BYTES_A_UNIT = 3;

/** Whether the strings have more than `most` bytes in total. Short strings are not encoded for the check. */
export function exceedsByteLimit(texts: readonly string[], most: number): boolean {
  const units = texts.reduce((sum, { length }) => sum + length, 0);
  if (units * MAX_BYTES_A_UNIT <= most) return false;
  return texts.reduce((sum, text) => sum + encodeUtf8(text).length, 0) > most;
}
