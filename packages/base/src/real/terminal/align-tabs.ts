/**
 * Aligns text with tabs in columns, like Go's text/tabwriter ("elastic tabstops"). A tab ends a
 * cell. Cells that are directly above each other form a column, which is as wide as its widest
 * cell. Text after the last tab of a line belongs to no column. Pure.
 */
import { escapeLine, escapeText } from "@sagong/base";
import { type Style, visibleLength } from "./style.ts";

export interface TabStyle {
  /** Minimum width of a cell in characters, including padding. */
  readonly minWidth: number;
  /** Number of spaces after the widest cell. */
  readonly padding: number;
}

/** Style of `get`. */
export const TABLE_STYLE: TabStyle = { minWidth: 6, padding: 3 };
/** Style of `describe`. */
export const DESCRIBE_STYLE: TabStyle = { minWidth: 0, padding: 2 };

/** The cells of one line of a table. */
export type Row = readonly string[];

/** A table with a final newline; empty without rows. No cell can add a row or a column. */
export function formatTable(rows: readonly Row[], style: TabStyle = TABLE_STYLE): string {
  return alignTabs(rows.map((row) => `${row.map(escapeLine).join("\t")}\n`).join(""), style);
}

/** A table whose first row is its header. */
export function formatReport([header = [], ...rows]: readonly Row[], { strong }: Style): string {
  return formatTable([header.map(strong), ...rows]);
}

export function alignTabs(text: string, style: TabStyle): string {
  // Escape the text first, because escapes add to the width.
  const rows = escapeText(text)
    .split("\n")
    .map((line) => line.split("\t"));
  const widths = rows.map((cells) => cells.slice(0, -1).map(() => 0));
  setWidths(rows, widths, { style, column: 0, from: 0, to: rows.length });
  return rows
    .map((cells, row) =>
      cells
        .map((cell, column) => {
          const width = widths[row]?.[column];
          return width === undefined ? cell : cell + " ".repeat(width - visibleLength(cell));
        })
        .join(""),
    )
    .join("\n");
}

interface ColumnBlock {
  readonly style: TabStyle;
  readonly column: number;
  readonly from: number;
  readonly to: number;
}

/**
 * Finds each block of consecutive rows with a cell in `column`, and repeats this for the next
 * column within the block.
 */
function setWidths(
  rows: readonly (readonly string[])[],
  widths: readonly number[][],
  { style, column, from, to }: ColumnBlock,
): void {
  for (let start = from; start < to; start++) {
    let end = start;
    let widest = 0;
    while (end < to && column < (widths[end]?.length ?? 0)) {
      widest = Math.max(widest, visibleLength(rows[end]?.[column] ?? ""));
      end++;
    }
    if (end === start) continue;
    const width = Math.max(style.minWidth, widest + style.padding);
    for (let row = start; row < end; row++) {
      const cells = widths[row];
      if (cells) cells[column] = width;
    }
    setWidths(rows, widths, { style, column: column + 1, from: start, to: end });
    start = end;
  }
}
