/** Edits an object: first shows what saving would change, and then saves. */
import { useSignal } from "@preact/signals";
import type { JSX } from "preact";
import type { ObjectLocation } from "../../protocol/objects.ts";
import { PreviewDialog, showDialog } from "../actions/preview-dialog.tsx";
import { EditorField } from "../editor/editor-field.tsx";
import { call } from "../session.ts";
import { Button } from "../ui/button.tsx";
import { Card } from "../ui/card.tsx";

interface EditSectionProps {
  readonly place: ObjectLocation;
  readonly before: string;
  readonly onClose: () => void;
}

export function EditSection({ place, before, onClose }: EditSectionProps): JSX.Element {
  const text = useSignal(before);
  const preview = (): void => {
    const intent = { kind: "edit", place, before, after: text.value } as const;
    showDialog(
      <PreviewDialog title={`Save ${place.name}`} verb="Save" intent={intent} onDone={onClose} />,
    );
  };
  return (
    <Card title="Edit" class="edit">
      <EditorField
        text={before}
        onChange={(changed) => (text.value = changed)}
        listFields={(path) => call("fields", { type: place.type, path })}
      />
      <div class="button-row">
        <Button variant="primary" onClick={preview}>
          Show what would change
        </Button>
        <Button variant="quiet" onClick={onClose}>
          Cancel
        </Button>
      </div>
    </Card>
  );
}
