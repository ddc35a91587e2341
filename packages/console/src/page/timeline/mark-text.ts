/** Describes a mark of the timeline in one line. */
import type { ChangeMark, MarkedObject, TimelineMark } from "../../protocol/timeline.ts";
import { clockText } from "../ui/time.tsx";

export function markText(mark: TimelineMark): string {
  const at = timeText(mark.atMs);
  if (mark.kind === "change") return `${changeText(mark)} at ${at}`;
  const name = objectText(mark.about);
  if (mark.kind === "restart") {
    return `${name}: container ${mark.container} restarted at ${at}: ${mark.text}`;
  }
  return `Warning ${mark.reason} at ${at}, ${name}: ${mark.message}`;
}

export function changeText({ what, author }: ChangeMark): string {
  return `${what} by ${author}`;
}

export function objectText({ kind, name }: MarkedObject): string {
  return `${kind.toLowerCase()}/${name}`;
}

/**
 * Formats a time, and adds the date unless it is today. After a crash, the server may not know the
 * times of its last changes.
 */
export function timeText(ms: number): string {
  if (!Number.isFinite(ms)) return "an unknown time";
  return clockText(ms);
}
