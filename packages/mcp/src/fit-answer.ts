/** Cuts an answer to a limit. It stays valid JSON, and its field `cut` says what is missing. Pure. */
import { writeJson } from "@sagong/api/codec";
import { encodeUtf8, isRecord } from "@sagong/base";

/** Ends a text that was cut. */
export const CUT_MARK = "***cut***";

/** Lists keep `size` items. Texts and maps keep these multiples, so that long lists give way first. */
const CHARACTERS_PER_ITEM = 100;
const FIELDS_PER_ITEM = 20;
const MAX_NAMED_PARTS = 5;
const MAX_PATH_LENGTH = 80;

export function fitAnswer(
  answer: object,
  limitBytes: number,
): { readonly text: string; readonly isCut: boolean } {
  const fits = (text: string): boolean => encodeUtf8(text).length <= limitBytes;
  const whole = writeJson(answer);
  if (fits(whole)) return { text: whole, isCut: false };
  let best = cutTo(0, answer, limitBytes);
  for (let low = 1, high = limitBytes; low <= high;) {
    const size = Math.min(2 * low, Math.floor((low + high) / 2));
    const text = cutTo(size, answer, limitBytes);
    if (fits(text)) {
      best = text;
      low = size + 1;
    } else high = size - 1;
  }
  return { text: best, isCut: true };
}

function cutTo(size: number, answer: object, limitBytes: number): string {
  const parts: string[] = [];
  const shorten = (value: unknown, path: string): unknown => {
    const limit = (total: number, kept: number, unit: string): number => {
      if (total > kept)
        parts.push(`${path.slice(1, MAX_PATH_LENGTH) || "answer"}: ${kept} of ${total} ${unit}`);
      return Math.min(total, kept);
    };
    if (typeof value === "string") {
      const kept = limit(value.length, size * CHARACTERS_PER_ITEM, "characters");
      return kept < value.length
        ? value.slice(0, kept).replace(/\p{Surrogate}$/u, "") + CUT_MARK
        : value;
    }
    if (Array.isArray(value)) {
      const kept = limit(value.length, size, "items");
      const items = path === ".untrustedLogLines" ? value.slice(-kept) : value.slice(0, kept);
      return items.map((item, at) => shorten(item, `${path}[${at}]`));
    }
    if (!isRecord(value)) return value;
    const fields = Object.entries(value);
    const kept = fields.slice(0, limit(fields.length, size * FIELDS_PER_ITEM, "fields"));
    return Object.fromEntries(kept.map(([key, one]) => [key, shorten(one, `${path}.${key}`)]));
  };
  const short = shorten(answer, "") as object; // An object stays an object.
  const cut = { limitBytes, places: parts.length, shown: parts.slice(0, MAX_NAMED_PARTS) };
  return writeJson({ cut, ...short });
}
