/** Keeps the session affinity of clients when a table is replaced. */

/**
 * Parses the output of `nft list sets` for `table`. Returns commands that copy the clients into the
 * sets that still exist in the new table. Clients of removed endpoints are dropped.
 */
export function affinityRestoreCommands(
  listing: string,
  table: string,
  sets: ReadonlySet<string>,
): string {
  const [, own = ""] = listing.split(`table ${table} {\n`);
  const [body = ""] = own.split("\n}");
  const additions: string[] = [];
  for (const [, name = "", elements = ""] of body.matchAll(
    /\tset (\S+) \{[^}]*?elements = \{([^}]*)\}/g,
  )) {
    if (!sets.has(name)) continue;
    additions.push(`add element ${table} ${name} {${elements.replaceAll(/\s+/g, " ")}}\n`);
  }
  return additions.join("");
}
