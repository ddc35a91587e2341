/**
 * Finds a variable in a file for `fileKeyRef`. Lines have the form `NAME='value'`, and a value may
 * span lines. Errors name a line and never its content, which may be secret. Pure.
 */

/** Returns undefined if the variable is missing or empty. Throws for a bad line before it. */
export function findEnvFileValue(content: string, key: string): string | undefined {
  const text = content.replaceAll("\r\n", "\n");
  // In a shell, `NAME= text` sets an empty value.
  const entry =
    /[ \t]*(?:([^\s=#](?:[^=\n]*[^\s=])?)=(?:'([^']*)'[ \t]*(?:#.*)?|[ \t].*)|#.*)?(?:\n|$)/y;
  while (entry.lastIndex < text.length) {
    const start = entry.lastIndex;
    const match = entry.exec(text);
    if (!match) {
      const line = text.slice(0, start).split("\n").length;
      throw new Error(`line ${line} is invalid, expected NAME='value' with single quotes`);
    }
    if (match[1] === key) return match[2] || undefined;
  }
  return undefined;
}
