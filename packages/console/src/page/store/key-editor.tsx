/**
 * Creates or edits a key. Saving fails if somebody else has changed the key since the edit began.
 */
import { useSignal } from "@preact/signals";
import type { JSX } from "preact";
import type { StoredValue } from "../../protocol/store.ts";
import { ErrorNote } from "../error-note.tsx";
import { STORE, tableLink } from "../route.ts";
import { call } from "../session.ts";
import { Button } from "../ui/button.tsx";
import { useUnsavedText } from "../unsaved-text.ts";
import { Confirmation } from "./confirmation.tsx";

interface KeyEditorProps {
  readonly name: string;
  /** The value when the edit began. Undefined: the key is new. */
  readonly value?: StoredValue;
  readonly isUnlocked?: boolean;
  readonly onClose: () => void;
}

export function KeyEditor(props: KeyEditorProps): JSX.Element {
  const { name, value, isUnlocked = false, onClose } = props;
  const key = useSignal(name);
  const saved = useSignal(value && "text" in value.content ? value.content.text : "");
  const text = useSignal(saved.peek());
  useUnsavedText(text.value !== saved.value);
  const isAsking = useSignal(false);
  const error = useSignal<unknown>(undefined);
  const save = async (): Promise<void> => {
    isAsking.value = false;
    try {
      const modRevision = value?.modRevision ?? 0;
      await call("changeKey", { key: key.value, modRevision, text: text.value, isUnlocked });
      saved.value = text.value;
      if (value) onClose();
      else location.hash = tableLink(STORE, { key: key.value });
    } catch (reason) {
      error.value = reason;
    }
  };
  const cancel = (): void => {
    text.value = saved.value;
    onClose();
  };
  return (
    <form
      class="card key-editor"
      onSubmit={(event) => {
        event.preventDefault();
        isAsking.value = true;
      }}
    >
      {!value && (
        <label>
          Key
          <input
            required
            value={key.value}
            onInput={({ currentTarget }) => (key.value = currentTarget.value)}
          />
        </label>
      )}
      <label>
        Value
        <textarea
          rows={16}
          spellcheck={false}
          value={text.value}
          onInput={({ currentTarget }) => (text.value = currentTarget.value)}
        />
      </label>
      <ErrorNote error={error.value} />
      <div class="button-row">
        <Button type="submit" variant="primary">
          Save
        </Button>
        <Button onClick={cancel}>Cancel</Button>
      </div>
      {isAsking.value && (
        <Confirmation
          question={value ? `Replace the value of ${key.value}?` : `Create ${key.value}?`}
          action={value ? "Replace" : "Create"}
          onConfirm={() => void save()}
          onCancel={() => (isAsking.value = false)}
        />
      )}
    </form>
  );
}
