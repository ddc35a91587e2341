/** Groups marks that would cover each other on the timeline. Pure. */
import type { TimelineMark } from "../protocol/timeline.ts";

export interface MarkGroup {
  /** Time of the first mark, where the group is drawn. */
  readonly atMs: number;
  /** At least one, oldest first. */
  readonly marks: readonly TimelineMark[];
}

/** `marks`: oldest first. `widthMs`: the time that one mark covers. */
export function groupMarks(marks: readonly TimelineMark[], widthMs: number): readonly MarkGroup[] {
  const groups: { atMs: number; marks: TimelineMark[] }[] = [];
  for (const mark of marks) {
    const last = groups.at(-1);
    if (last && mark.atMs - last.atMs < widthMs) last.marks.push(mark);
    else groups.push({ atMs: mark.atMs, marks: [mark] });
  }
  return groups;
}

/** Summarizes a group of marks, for example `2 changes, 1 warning`. */
export function groupText(marks: readonly TimelineMark[]): string {
  const parts = (["change", "warning", "restart"] as const).map((kind) => {
    const count = marks.filter((mark) => mark.kind === kind).length;
    return count === 0 ? "" : `${count} ${kind}${count === 1 ? "" : "s"}`;
  });
  return parts.filter((part) => part !== "").join(", ");
}
