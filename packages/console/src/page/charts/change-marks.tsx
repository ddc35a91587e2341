/** The changes of an object, as lines over its chart. Pointing at one, or its focus, shows details. */
import type { JSX } from "preact";
import type { ChangeMark } from "../../protocol/timeline.ts";
import { clockText } from "../ui/time.tsx";

interface ChangeMarksProps {
  /** Latest first. */
  readonly changes: readonly ChangeMark[];
  readonly startMs: number;
  readonly endMs: number;
}

/** Changes within the same part of the width share one mark. */
const PARTS = 20;
const MAX_CHANGES = 3;
const MAX_FIELDS = 3;

export function ChangeMarks({ changes, startMs, endMs }: ChangeMarksProps): JSX.Element {
  const shareOf = ({ atMs }: ChangeMark): number =>
    Math.min(1, (atMs - startMs) / (endMs - startMs));
  const shown = changes.filter(({ atMs }) => atMs >= startMs);
  const groups = [...Map.groupBy(shown, (change) => Math.round(shareOf(change) * PARTS))];
  return (
    <div class="chart-marks">
      {groups.toReversed().map(([part, group]) => (
        <div key={part} class="chart-mark" tabIndex={0} role="img" aria-label={labelOf(group)}>
          <span
            class="chart-mark-line"
            style={{ left: `${100 * Math.min(...group.map(shareOf))}%` }}
          />
          <div class="chart-tip">
            {group.slice(0, MAX_CHANGES).map((change) => (
              <p key={change.revision}>
                <strong>{headlineOf(change)}</strong>
                {change.fields.slice(0, MAX_FIELDS).map((field) => (
                  <code key={field}>{field}</code>
                ))}
              </p>
            ))}
            {group.length > MAX_CHANGES && <p>and {group.length - MAX_CHANGES} earlier</p>}
          </div>
        </div>
      ))}
    </div>
  );
}

function headlineOf({ atMs, what, author }: ChangeMark): string {
  return `${clockText(atMs)} ${what} by ${author}`;
}

function labelOf(group: readonly ChangeMark[]): string {
  return group
    .slice(0, MAX_CHANGES)
    .map((change) => [headlineOf(change), ...change.fields.slice(0, MAX_FIELDS)].join(", "))
    .join("; ");
}
