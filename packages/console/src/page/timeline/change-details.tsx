/** Details of one change: the changed fields, the outcome of its rollout, and how to undo it. */
import { useSignal } from "@preact/signals";
import type { JSX } from "preact";
import type { ObjectLocation } from "../../protocol/objects.js";
import type { ChangeMark, Rollout } from "../../protocol/timeline.js";
import { ErrorNote } from "../error-note.js";
import { goToTime } from "../past.js";
import { UndoButton } from "./undo-button.js";

interface ChangeDetailsProps {
  readonly place: ObjectLocation;
  readonly change: ChangeMark;
  readonly onUndo: () => void;
}

export function ChangeDetails({ place, change, onUndo }: ChangeDetailsProps): JSX.Element {
  const { revision, atMs, fields, rollout } = change;
  const error = useSignal<unknown>(undefined);
  return (
    <div>
      <ul>
        {fields.map((field) => (
          <li key={field}>
            <code>{field}</code>
          </li>
        ))}
      </ul>
      {rollout && <p>{rolloutText(rollout, atMs)}</p>}
      <UndoButton place={place} revision={revision} onUndo={onUndo}>
        <button
          type="button"
          onClick={() => {
            goToTime(atMs - 1).catch((reason: unknown) => {
              error.value = reason;
            });
          }}
        >
          Show the cluster before it
        </button>
      </UndoButton>
      <ErrorNote error={error.value} />
    </div>
  );
}

function rolloutText({ toMs, isDone, text }: Rollout, fromMs: number): string {
  const seconds = Math.round((toMs - fromMs) / 1_000);
  return isDone ? `Rollout: complete after ${seconds} s` : `Rollout, after ${seconds} s: ${text}`;
}
