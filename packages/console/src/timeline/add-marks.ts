/** Adds warnings and restarts to the rows of the workloads that they belong to. Pure. */
import type { RestartMark, TimelineRow, WarningMark } from "../protocol/timeline.ts";
import { possibleOwners } from "./owner-names.ts";

/** If a mark's object has no row, a new row is added at the end. */
export function addMarks(
  rows: readonly TimelineRow[],
  marks: readonly (WarningMark | RestartMark)[],
): readonly TimelineRow[] {
  const all = new Map(rows.map((row) => [keyOf(row.kind, row.namespace, row.name), row]));
  for (const mark of marks) {
    const { about } = mark;
    const keys = possibleOwners(about).map(({ kind, name }) => keyOf(kind, about.namespace, name));
    const key = keys.find((one) => all.has(one)) ?? keyOf(about.kind, about.namespace, about.name);
    const row = all.get(key) ?? { ...about, periods: [], marks: [] };
    all.set(key, { ...row, marks: [...row.marks, mark].toSorted((a, b) => a.atMs - b.atMs) });
  }
  return [...all.values()];
}

function keyOf(kind: string, namespace: string | undefined, name: string): string {
  return `${kind}/${namespace ?? ""}/${name}`;
}
