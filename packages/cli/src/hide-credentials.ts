/**
 * A flag whose value is a credential. `--user` has one only in the form NAME:PASSWORD. Two flags of
 * the store only have such a name.
 */
const CREDENTIAL =
  /(?<=\0--(?!initial-cluster-token|auth-token)(?:(?:[\w-]+-)?(?:token|password)[=\0]|backup-command[=\0]|(?:\w+-)?user[=\0][^:\0]*:))(?!--)[^\0]+/g;

/** Returns the command line without the values of credentials. Undefined if it has none. */
export function hideCredentials(words: readonly string[]): string | undefined {
  const line = words.join("\0");
  const hidden = line.replaceAll(CREDENTIAL, "*");
  return hidden === line ? undefined : hidden.replaceAll("\0", " ");
}
