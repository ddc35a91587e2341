/** Converts texts, lists and keys to and from HTTP headers. Pure. */

/** The values of a header. Several headers with the same name are joined by commas. */
export function headerValues(header = ""): readonly string[] {
  return header
    .split(",")
    .map((value) => value.trim())
    .filter((value) => value !== "");
}

/**
 * Decodes the key of an extra value, which is percent-encoded because header names are not
 * case-sensitive. Invalid encodings are returned unchanged.
 */
export function decodeExtraKey(key: string): string {
  try {
    return decodeURIComponent(key);
  } catch (error) {
    if (error instanceof URIError) return key;
    throw error;
  }
}

/** Encodes a text as UTF-8 with one character per byte. */
export function encodeHeaderValue(text: string): string {
  return Buffer.from(text, "utf8").toString("latin1");
}

export function decodeHeaderValue(value: string): string {
  return Buffer.from(value, "latin1").toString("utf8");
}
