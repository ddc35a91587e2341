/** Formats a changed field as one line of text. Pure. */
import { formatCount, escapeLine } from "@sagong/base";
import { writeJson } from "../codec/json.ts";
import type { FieldChange } from "./changed-fields.ts";
import { type TextDifference, textDifferences, type TextRange } from "./text-differences.ts";

const MAX_LENGTH = 60;
/** Number of equal characters that are shown on each side of a difference between long values. */
const CONTEXT_LENGTH = 15;
/** Maximum number of differences to show. The remaining differences are only counted. */
const MAX_DIFFERENCES = 4;

/**
 * The change as text, for example `spec.replicas: 3 → 5`. If a value has more than `maxLength`
 * characters, only the differences are shown, each with the text around it.
 */
export function fieldChangeText(change: FieldChange, maxLength: number = MAX_LENGTH): string {
  const { before, after, isHidden } = change;
  const field = escapeLine(change.field);
  if (isHidden)
    return `${field}: ${before === undefined ? "new" : after === undefined ? "gone" : "changed"}`;
  if (before === undefined) return `${field}: ${truncate(singleLineText(after), maxLength)} (new)`;
  if (after === undefined) return `${field}: ${truncate(singleLineText(before), maxLength)} (gone)`;
  const [old, now] = [singleLineText(before), singleLineText(after)];
  if (Math.max(old.length, now.length) <= maxLength) return `${field}: ${old} → ${now}`;
  const differences = joinNearbyDifferences(textDifferences(old, now), maxLength);
  const shown = differences
    .slice(0, MAX_DIFFERENCES)
    .map((one) => `${excerpt(old, one.before, maxLength)} → ${excerpt(now, one.after, maxLength)}`);
  const more = differences.length - shown.length;
  if (more > 0) shown.push(`and ${formatCount(more, "more difference")}`);
  return `${field}: ${shown.join("; ")}`;
}

function singleLineText(value: unknown): string {
  const text = typeof value === "string" && value !== "" ? value : writeJson(value);
  return escapeLine(text);
}

function truncate(line: string, maxLength: number): string {
  return line.length <= maxLength ? line : `${line.slice(0, maxLength - 1)}…`;
}

/** Joins differences that are so close together that their contexts would overlap. */
function joinNearbyDifferences(
  differences: readonly TextDifference[],
  maxLength: number,
): readonly TextDifference[] {
  const found: TextDifference[] = [];
  for (const next of differences) {
    const last = found.at(-1);
    const before = { start: last?.before.start ?? 0, end: next.before.end };
    const after = { start: last?.after.start ?? 0, end: next.after.end };
    const isClose = last && next.before.start - last.before.end < 2 * CONTEXT_LENGTH;
    if (isClose && Math.max(lengthOf(before), lengthOf(after)) <= maxLength)
      found[found.length - 1] = { before, after };
    else found.push(next);
  }
  return found;
}

const lengthOf = ({ start, end }: TextRange): number => end - start;

/**
 * Returns a range of the line with its context. Characters that do not fit are replaced by their
 * count.
 */
function excerpt(line: string, range: TextRange, maxLength: number): string {
  const start = Math.max(0, range.start - CONTEXT_LENGTH);
  const left = start > 0 ? "…" : "";
  const hidden = lengthOf(range) - maxLength;
  if (hidden > 0)
    return `${left}${line.slice(start, range.start + maxLength)}… (${hidden} more characters)`;
  const end = Math.min(line.length, range.end + CONTEXT_LENGTH);
  return `${left}${line.slice(start, end)}${end < line.length ? "…" : ""}`;
}
