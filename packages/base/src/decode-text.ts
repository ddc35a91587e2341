/**
 * Decodes a text file that a person wrote. YAML is UTF-8 or UTF-16 (YAML 1.2 §5.2), recognized by a
 * byte order mark or by the zeros beside the first character. PowerShell's `>` writes UTF-16. Other
 * encodings are refused, because their letters would be read wrongly.
 */
declare const TextDecoder: new (
  encoding: string,
  options: { readonly fatal: true },
) => { decode(bytes: Uint8Array): string };

export type DecodedText =
  | { readonly ok: true; readonly text: string }
  /** `error` describes the problem and its solution. It is printed after the file name. */
  | { readonly ok: false; readonly error: string };

export function decodeText(bytes: Uint8Array): DecodedText {
  const encoding = encodingOf(bytes);
  try {
    return { ok: true, text: new TextDecoder(encoding, { fatal: true }).decode(bytes) };
  } catch {
    const line = encoding === "utf-8" ? `line ${firstBadLine(bytes)} is` : "it is";
    return { ok: false, error: `${line} not ${encoding.toUpperCase()}: save the file as UTF-8` };
  }
}

function encodingOf([first = 1, second = 1]: Uint8Array): "utf-8" | "utf-16le" | "utf-16be" {
  if ((first === 0xff && second === 0xfe) || (first !== 0 && second === 0)) return "utf-16le";
  if ((first === 0xfe && second === 0xff) || (first === 0 && second !== 0)) return "utf-16be";
  return "utf-8";
}

/** The number of the first invalid line, starting at 1. In UTF-8 only a line feed contains the byte 0x0a. */
function firstBadLine(bytes: Uint8Array): number {
  const decoder = new TextDecoder("utf-8", { fatal: true });
  let line = 1;
  for (let start = 0; start < bytes.length; line++) {
    const end = bytes.indexOf(0x0a, start);
    const next = end < 0 ? bytes.length : end + 1;
    try {
      decoder.decode(bytes.subarray(start, next));
    } catch {
      return line;
    }
    start = next;
  }
  return line;
}
