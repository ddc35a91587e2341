/** Names of types as headings, in the plural: `NetworkPolicy` becomes `Network policies`. */

/**
 * Matches the boundary between two words. An abbreviation ends before the capital that begins the
 * next word: `CSI|Driver`.
 */
const WORD_BOUNDARY = /(?<=[a-z\d])(?=[A-Z])|(?<=[A-Z]{2})(?=[A-Z][a-z])/;
/** Abbreviations keep their capitals. */
const ABBREVIATION = /[A-Z]{2}|^[A-Z]$/;

export function pluralOf(kind: string): string {
  const [first = "", ...rest] = kind
    .split(WORD_BOUNDARY)
    .map((word) => (ABBREVIATION.test(word) ? word : word.toLowerCase()));
  const text = [first.charAt(0).toUpperCase() + first.slice(1), ...rest].join(" ");
  if (/[^aeiou]y$/.test(text)) return `${text.slice(0, -1)}ies`;
  if (/(?:s|x|ch|sh)$/.test(text)) return /(?:points|Metrics)$/i.test(text) ? text : `${text}es`;
  return `${text}s`;
}
