/** Edits an object: first shows what saving would change, and then saves. */
import { useSignal } from "@preact/signals";
import type { JSX } from "preact";
import type { EditPlan, ObjectLocation } from "../../protocol/objects.ts";
import { ErrorNote } from "../error-note.tsx";
import { call } from "../session.ts";
import { Button } from "../ui/button.tsx";
import { Card } from "../ui/card.tsx";
import { useWork } from "../use-work.ts";
import { EditorField } from "../editor/editor-field.tsx";
import { OutcomeSummary } from "../explanation/outcome-summary.tsx";

interface EditSectionProps {
  readonly place: ObjectLocation;
  readonly before: string;
  readonly onClose: () => void;
}

/** A plan is valid for the text that it was made for. */
interface TextWithPlan {
  readonly text: string;
  readonly plan: EditPlan;
}

export function EditSection({ place, before, onClose }: EditSectionProps): JSX.Element {
  const text = useSignal(before);
  const planned = useSignal<TextWithPlan | undefined>(undefined);
  const { isBusy, error, run } = useWork();
  const after = text.value;
  const plan = async (): Promise<void> => {
    planned.value = { text: after, plan: await call("plan", { ...place, before, after }) };
  };
  const save = async (): Promise<void> => {
    await call("save", { ...place, before, after });
    onClose();
  };
  const result = planned.value?.text === after ? planned.value.plan : undefined;
  const canSave = result !== undefined && result.changes.length > 0;
  return (
    <Card title="Edit" class="edit">
      <EditorField
        text={before}
        onChange={(changed) => (text.value = changed)}
        listFields={(path) => call("fields", { type: place.type, path })}
      />
      <ErrorNote error={error} />
      {result?.changes.length === 0 && <p role="status">Nothing would change.</p>}
      {result?.outcome && <OutcomeSummary changes={result.changes} outcome={result.outcome} />}
      <div class="button-row">
        <Button
          variant={canSave ? undefined : "primary"}
          disabled={isBusy}
          onClick={() => run(plan)}
        >
          Show what would change
        </Button>
        <Button
          variant={canSave ? "primary" : undefined}
          disabled={isBusy || !canSave}
          onClick={() => run(save)}
        >
          Save
        </Button>
        <Button variant="quiet" onClick={onClose}>
          Cancel
        </Button>
        {isBusy && <p role="status">Working…</p>}
      </div>
    </Card>
  );
}
