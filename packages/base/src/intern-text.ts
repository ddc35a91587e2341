/**
 * Returns the process's one copy of a string. The engine keeps property names in a weak table, so
 * the copy is freed with its last user.
 */
export function internText(text: string): string {
  // An object without a prototype is a hash table, so a new name creates no hidden class.
  const holder: Record<string, unknown> = { __proto__: null };
  holder[text] = true;
  return Object.keys(holder)[0] ?? text;
}
