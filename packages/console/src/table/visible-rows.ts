/** Encodes and decodes table updates, so that only rows that the page lacks are sent. Pure. */
import type { TableRow, TableUpdate } from "../protocol/table.js";

/** Replaces rows that were visible before by their previous index. Unchanged rows are the same object. */
export function rowChanges(
  before: readonly TableRow[],
  now: readonly TableRow[],
): TableUpdate["rows"] {
  const known = new Map(before.map((row, index) => [row, index]));
  return now.map((row) => known.get(row) ?? row);
}

export function applyRowChanges(
  before: readonly TableRow[],
  changes: TableUpdate["rows"],
): readonly TableRow[] {
  return changes.flatMap((one) => (typeof one === "number" ? (before[one] ?? []) : one));
}
