/** Parses the warnings in an API server's response. */

/**
 * Extracts the text from each `299 - "text"`. A header may contain several warnings (RFC 7234,
 * 5.5).
 */
export function warningsOf(header: unknown): string[] {
  if (typeof header !== "string") return [];
  return [...header.matchAll(/\d{3} \S+ "((?:[^"\\]|\\.)*)"/g)].map(([, text = ""]) =>
    text.replaceAll(/\\(.)/g, "$1"),
  );
}
