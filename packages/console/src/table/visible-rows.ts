/** Encodes and decodes table updates, so that only rows that the page lacks are sent. Pure. */
import type { TableRow, TableUpdate } from "../protocol/table.ts";

/**
 * Replaces each row that was already visible with its previous index. An unchanged row is
 * recognized by object identity.
 */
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
