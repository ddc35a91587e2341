/** Takes back all changes since a time. The preview follows the fields above it. */
import { useSignal } from "@preact/signals";
import type { JSX } from "preact";
import type { Timeline } from "../../protocol/timeline.ts";
import { type IncidentStart, latestIncident } from "../../timeline/latest-incident.ts";
import { PreviewDialog } from "../actions/preview-dialog.tsx";
import { ErrorNote } from "../error-note.tsx";
import { dateText, timeOfDayText } from "../ui/time.tsx";

interface UndoSinceDialogProps {
  readonly start: IncidentStart;
  /** Default: the whole cluster. */
  readonly namespace: string | undefined;
  readonly timeline: Timeline;
}

/** The console's format for a local time. */
const TIME = /^\d{4}-\d\d-\d\d \d\d:\d\d(?::\d\d)?$/;
const BAD_TIME = "Since: expected a time such as 2026-01-31 14:00:00";

export function UndoSinceDialog(props: UndoSinceDialogProps): JSX.Element {
  const { namespace, timeline } = props;
  const { rows, users } = timeline;
  const start = useSignal(props.start);
  const typed = useSignal<string | undefined>(undefined);
  const { by, sinceMs: suggestedMs } = start.value;
  // The suggested time follows the chosen user, but a typed time stays.
  const time = typed.value ?? `${dateText(suggestedMs)} ${timeOfDayText(suggestedMs)}`;
  const sinceMs = TIME.test(time) ? Date.parse(time.replace(" ", "T")) : NaN;
  const choose = (user: string): void => {
    start.value = { ...start.value, ...latestIncident(rows, user ? [user] : users), by: user };
  };
  const isComplete = by !== undefined && !Number.isNaN(sinceMs);
  return (
    <PreviewDialog
      title={`Undo everything ${namespace ? `in ${namespace}` : "in the cluster"}`}
      verb="Undo"
      intent={
        isComplete ? { kind: "undoSince", sinceMs, by: by || undefined, namespace } : undefined
      }
    >
      <div class="incident-fields">
        <label>
          Since
          <input
            value={time}
            onInput={({ currentTarget }) => (typed.value = currentTarget.value)}
          />
        </label>
        <label>
          Changes of
          <select value={by ?? " "} onChange={({ currentTarget }) => choose(currentTarget.value)}>
            {by === undefined && <option value=" ">Choose…</option>}
            <option value="">All users</option>
            {[...new Set([...users, by])].filter(Boolean).map((user) => (
              <option key={user}>{user}</option>
            ))}
          </select>
        </label>
      </div>
      {by === undefined && <p>Several users have made changes. Choose whose changes to undo.</p>}
      <ErrorNote error={Number.isNaN(sinceMs) ? BAD_TIME : undefined} />
    </PreviewDialog>
  );
}
