/**
 * Lists the marks in an expanded group. Warnings and restarts show their text, and changes have an
 * "Undo" button.
 */
import { ChevronRight } from "lucide-preact";
import type { JSX } from "preact";
import type { ObjectLocation } from "../../protocol/objects.ts";
import type {
  ChangeMark,
  RestartMark,
  TimelineMark,
  WarningMark,
} from "../../protocol/timeline.ts";
import { objectLink } from "../route.ts";
import { Icon } from "../ui/icon.tsx";
import { ChangeDetails } from "./change-details.tsx";
import { changeText, objectText, timeText } from "./mark-text.ts";
import type { IncidentStart } from "../../timeline/latest-incident.ts";

interface MarkListProps {
  /** The object to which the changes belong. */
  readonly row: ObjectLocation;
  readonly marks: readonly TimelineMark[];
  /** Number of changes that are expanded at first. Default: a single change is. */
  readonly expanded?: number;
  /** Offers to undo everything since a change. */
  readonly onUndoSince?: ((start: IncidentStart) => void) | undefined;
}

export function MarkList(props: MarkListProps): JSX.Element {
  const { row, marks, expanded = Number(marks.length === 1), ...actions } = props;
  const change = (mark: ChangeMark, index: number): JSX.Element => (
    <details open={index < expanded}>
      <summary>
        <Icon of={ChevronRight} size={14} />
        <time>{timeText(mark.atMs)}</time> {changeText(mark)}
      </summary>
      <ChangeDetails place={row} change={mark} {...actions} />
    </details>
  );
  return (
    <ul class="details">
      {marks.map((mark, index) => (
        <li key={mark.id}>
          {mark.kind === "change" ? change(mark, index) : <Trouble mark={mark} />}
        </li>
      ))}
    </ul>
  );
}

function Trouble({ mark }: { readonly mark: WarningMark | RestartMark }): JSX.Element {
  const { about, atMs } = mark;
  return (
    <p>
      <i class={`shape ${mark.kind}`} role="img" aria-label={mark.kind} />
      <time>{timeText(atMs)}</time>{" "}
      <a href={objectLink(about.type, about.namespace, about.name)}>{objectText(about)}</a>{" "}
      {mark.kind === "restart" ? (
        <>
          container {mark.container} <strong>restarted</strong>: {mark.text}
        </>
      ) : (
        <>
          <strong>{mark.reason}</strong>
          {mark.count > 1 && ` ×${mark.count}`}: {mark.message}
        </>
      )}
    </p>
  );
}
