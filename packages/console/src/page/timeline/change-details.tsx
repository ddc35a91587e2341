/** Details of one change: the changed fields, the outcome of its rollout, and how to undo it. */
import { History, Undo2 } from "lucide-preact";
import type { JSX } from "preact";
import type { ObjectLocation } from "../../protocol/objects.ts";
import type { ChangeMark, Rollout } from "../../protocol/timeline.ts";
import { shortenDigests } from "../../table/shorten-digests.ts";
import { ErrorNote } from "../error-note.tsx";
import { hasHistory } from "../frame-data.ts";
import { goToTime } from "../past.ts";
import { Button } from "../ui/button.tsx";
import { useWork } from "../use-work.ts";
import { UndoButton } from "../actions/undo-button.tsx";
import type { IncidentStart } from "../../timeline/latest-incident.ts";

interface ChangeDetailsProps {
  readonly place: ObjectLocation;
  readonly change: ChangeMark;
  readonly onUndoSince?: ((start: IncidentStart) => void) | undefined;
}

export function ChangeDetails(props: ChangeDetailsProps): JSX.Element {
  const { place, change, onUndoSince } = props;
  const { revision, atMs, user, fields, rollout } = change;
  const { error, run } = useWork();
  return (
    <div>
      <ul class="field-changes mono">
        {fields.map((field) => (
          <li key={field}>{shortenDigests(field)}</li>
        ))}
      </ul>
      {rollout && <p class="dim">{rolloutText(rollout, atMs)}</p>}
      {hasHistory.value && (
        <div class="button-row">
          <UndoButton place={place} revision={revision} />
          {onUndoSince && Number.isFinite(atMs) && (
            <Button isSmall icon={Undo2} onClick={() => onUndoSince({ sinceMs: atMs, by: user })}>
              Undo everything from here…
            </Button>
          )}
          <Button isSmall icon={History} onClick={() => run(() => goToTime(atMs - 1))}>
            Show the cluster before it
          </Button>
        </div>
      )}
      <ErrorNote error={error} />
    </div>
  );
}

function rolloutText({ toMs, isDone, text }: Rollout, fromMs: number): string {
  const seconds = Math.round((toMs - fromMs) / 1_000);
  return isDone ? `Rollout: complete after ${seconds} s` : `Rollout, after ${seconds} s: ${text}`;
}
