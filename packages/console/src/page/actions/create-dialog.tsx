/** Creates objects from YAML: first shows the plan, and then applies the documents. */
import { signal, useSignal } from "@preact/signals";
import type { JSX } from "preact";
import { EditorField } from "../editor/editor-field.tsx";
import { route } from "../route.ts";
import { Button } from "../ui/button.tsx";
import { Dialog } from "../ui/dialog.tsx";
import { listFieldsOfDocument } from "./list-fields-of-document.ts";
import { closeDialog, PreviewDialog } from "./preview-dialog.tsx";

const TITLE = "Create from YAML";

/** The text survives a dialog that was closed by accident. */
const draft = signal("");

export function CreateDialog(): JSX.Element {
  const { object, settings } = route.peek();
  const namespace = useSignal(object?.namespace ?? settings["namespace"] ?? "");
  /** The text whose plan is shown. */
  const planned = useSignal<string | undefined>(undefined);
  if (planned.value !== undefined) {
    return (
      <PreviewDialog
        title={TITLE}
        verb="Apply"
        intent={{ kind: "create", yaml: planned.value, namespace: namespace.value }}
        onDone={() => (draft.value = "")}
        onBack={() => (planned.value = undefined)}
      />
    );
  }
  const actions = (
    <>
      <Button onClick={closeDialog}>Cancel</Button>
      <Button
        variant="primary"
        disabled={draft.value.trim() === ""}
        onClick={() => (planned.value = draft.value)}
      >
        Show the plan
      </Button>
    </>
  );
  return (
    <Dialog title={TITLE} isWide onClose={closeDialog} actions={actions}>
      <EditorField
        text={draft.peek()}
        placeholder="Paste objects, separated by ---"
        onChange={(text) => (draft.value = text)}
        listFields={listFieldsOfDocument}
      />
      <label class="dialog-field">
        Namespace of objects that name none
        <input
          placeholder="as in the kubeconfig"
          value={namespace.value}
          onInput={({ currentTarget }) => (namespace.value = currentTarget.value.trim())}
        />
      </label>
    </Dialog>
  );
}
