/** Reads tables of the docs, for tests that check what a page says. */

export interface TableRow {
  /** The code spans of the first cell. */
  readonly names: readonly string[];
  /** The text of each cell, by the heading of its column. */
  readonly cells: Readonly<Record<string, string>>;
}

/** The rows of the first table after a heading. Throws if there is none. */
export function markdownTable(page: string, heading: string): readonly TableRow[] {
  const section = page.split(/^#+ /m).find((text) => text.startsWith(`${heading}\n`));
  const [table] = /^(?:\|.*\n)+/m.exec(section ?? "") ?? [];
  if (table === undefined) throw new Error(`Expected a table below the heading "${heading}"`);
  const [columns = [], _rule, ...rows] = table
    .trimEnd()
    .split("\n")
    .map((line) => line.split(/ *\| */).slice(1, -1));
  return rows.map((row) => ({
    names: [...(row[0] ?? "").matchAll(/`([^`]+)`/g)].map(([, name = ""]) => name),
    cells: Object.fromEntries(columns.map((column, at) => [column, row[at] ?? ""])),
  }));
}
