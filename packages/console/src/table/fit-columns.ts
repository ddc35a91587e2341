/** Chooses the columns that fit into the window, and their widths. Pure. */
import type { Column } from "../protocol/table.ts";

export interface FittedColumn {
  readonly name: string;
  /** Index of the column's cell in each row. */
  readonly index: number;
  readonly widthPx: number;
}

const CHARACTER_PX = 8;
/** Headings use a smaller font. */
const HEADING_PX = 7;
/** A heading needs space for its sort arrow. */
const ARROW_CHARACTERS = 2;
const PADDING_PX = 24;
/** The first column also holds the state mark. */
const MARK_PX = 24;
const MAX_CHARACTERS = 48;
/** A shorter text may consist of wide letters only, so it gets one more character. */
const SHORT_CHARACTERS = 14;
/** Width to which a column can shrink if it does not fit. */
const MIN_CUT_PX = 160;
/**
 * Columns that show an object's state or what has happened. Earlier entries get their space first.
 */
const IMPORTANT: readonly string[] = ["Status", "Ready", "Message"];
/**
 * The largest share of the width that the name column may take, so that the state is always
 * visible.
 */
const FIRST_SHARE = 0.55;
/** Short names get some room, too: they are what people read first. */
const MIN_FIRST_SHARE = 0.15;

/**
 * Priority: state columns, then other columns, then extra columns. Columns without any value are
 * omitted. Spare width is divided among the remaining columns. The age comes last.
 */
export function fitColumns(columns: readonly Column[], totalPx: number): readonly FittedColumn[] {
  const [first, ...others] = columns.map((column, index) => ({
    ...column,
    index,
    widthPx:
      index === 0
        ? Math.max(widthOf(column) + MARK_PX, totalPx * MIN_FIRST_SHARE)
        : widthOf(column),
  }));
  if (!first) return [];
  let restPx = totalPx - Math.min(first.widthPx, totalPx * FIRST_SHARE);
  const fitting: FittedColumn[] = [];
  for (const { name, index, widthPx: wantedPx } of others.toSorted(
    (a, b) => columnRank(a) - columnRank(b),
  )) {
    const widthPx = restPx < wantedPx && restPx >= MIN_CUT_PX ? Math.floor(restPx) : wantedPx;
    if (columns[index]?.width === 0 || widthPx > restPx) continue;
    restPx -= widthPx;
    fitting.push({ name, index, widthPx });
  }
  const sparePx = Math.floor(restPx / (fitting.length + 1));
  const wide = fitting
    .toSorted((a, b) => Number(a.name === "Age") - Number(b.name === "Age") || a.index - b.index)
    .map((column) => ({ ...column, widthPx: column.widthPx + sparePx }));
  const othersPx = wide.reduce((sum, { widthPx }) => sum + widthPx, 0);
  return [{ name: first.name, index: first.index, widthPx: totalPx - othersPx }, ...wide];
}

function widthOf({ name, width }: Column): number {
  const textPx =
    Math.min(width, MAX_CHARACTERS) * CHARACTER_PX + (width < SHORT_CHARACTERS ? CHARACTER_PX : 0);
  const headingPx = (name.length + ARROW_CHARACTERS) * HEADING_PX;
  return Math.ceil(Math.max(textPx, headingPx) + PADDING_PX);
}

function columnRank({ name, isExtra }: Column): number {
  const place = IMPORTANT.indexOf(name);
  return place >= 0 ? place : IMPORTANT.length + Number(isExtra);
}
