/** Edits an object: first shows what saving would change, and then saves. */
import { useSignal } from "@preact/signals";
import type { JSX } from "preact";
import { useEffect, useRef } from "preact/hooks";
import type { EditPlan, ObjectLocation } from "../../protocol/objects.js";
import { ErrorNote } from "../error-note.js";
import { call } from "../session.js";
import { type ExplainedField, FieldNote } from "./field-note.js";
import { OutcomeSummary } from "./outcome-summary.js";
import type { YamlEditor } from "./yaml-editor.js";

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
  const frame = useRef<HTMLDivElement>(null);
  const editor = useRef<YamlEditor | undefined>(undefined);
  const planned = useSignal<TextWithPlan | undefined>(undefined);
  const explained = useSignal<ExplainedField | undefined>(undefined);
  const error = useSignal<unknown>(undefined);
  const isBusy = useSignal(false);
  const run = async (work: () => Promise<void>): Promise<void> => {
    isBusy.value = true;
    error.value = undefined;
    await work().catch((reason: unknown) => {
      error.value = reason;
    });
    isBusy.value = false;
  };
  useEffect(() => {
    void run(async () => {
      const { openYamlEditor } = await import("./yaml-editor.js");
      if (!frame.current) return; // Closed before the editor was loaded.
      editor.current = openYamlEditor(frame.current, before, {
        onChange: () => {
          planned.value = undefined;
        },
        listFields: (path) => call("fields", { type: place.type, path }),
        onField: (field) => {
          explained.value = field;
        },
      });
    });
    return () => editor.current?.close();
  }, []);
  const plan = async (): Promise<void> => {
    const text = editor.current?.text() ?? before;
    planned.value = { text, plan: await call("plan", { ...place, before, after: text }) };
  };
  const save = async (): Promise<void> => {
    await call("save", { ...place, before, after: editor.current?.text() ?? before });
    onClose();
  };
  const result = planned.value?.plan;
  return (
    <section aria-labelledby="edit">
      <h2 id="edit">Edit</h2>
      <div class="editor" ref={frame} />
      {explained.value && <FieldNote field={explained.value} />}
      <ErrorNote error={error.value} />
      {result?.changes.length === 0 && <p role="status">Nothing would change.</p>}
      {result?.outcome && <OutcomeSummary changes={result.changes} outcome={result.outcome} />}
      <div class="actions">
        <button type="button" class="main" disabled={isBusy.value} onClick={() => void run(plan)}>
          Show what would change
        </button>
        <button
          type="button"
          disabled={isBusy.value || !result?.changes.length}
          onClick={() => void run(save)}
        >
          Save
        </button>
        <button type="button" onClick={onClose}>
          Cancel
        </button>
        {isBusy.value && <p role="status">Working…</p>}
      </div>
    </section>
  );
}
