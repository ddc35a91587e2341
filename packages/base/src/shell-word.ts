/** Quotes `text` as one word of a POSIX shell. Within single quotes only a single quote is special. */
export function shellQuoted(text: string): string {
  return `'${text.replaceAll("'", `'\\''`)}'`;
}

/**
 * Like `shellQuoted()`, but does not quote text without special characters. A leading `=` is
 * special: zsh replaces `=name` with the path of that program.
 */
export function quoteIfNeeded(text: string): string {
  return /^(?!=)[\w./@%+,:=-]+$/.test(text) ? text : shellQuoted(text);
}
