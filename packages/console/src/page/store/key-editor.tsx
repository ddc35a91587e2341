/** Creates or edits a key. */
import { useSignal } from "@preact/signals";
import type { JSX } from "preact";
import type { StoredValue } from "../../protocol/store.ts";
import { keepLineEnds } from "../../store/keep-line-ends.ts";
import { STORE, tableLink } from "../route.ts";
import { Button } from "../ui/button.tsx";
import { useUnsavedText } from "../unsaved-text.ts";
import { previewKeyChange } from "./preview-key-change.tsx";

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
  const original = value && "text" in value.content ? value.content.text : "";
  const saved = useSignal(original.replaceAll(/\r\n?/g, "\n"));
  const text = useSignal(saved.peek());
  useUnsavedText(text.value !== saved.value);
  const save = (): void => {
    const put = { key: key.value, text: keepLineEnds(original, text.value), isUnlocked };
    previewKeyChange({ kind: "putKey", modRevision: value?.modRevision ?? 0, ...put }, () => {
      saved.value = text.value;
      if (value) onClose();
      else location.hash = tableLink(STORE, { key: put.key });
    });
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
        save();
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
      <div class="button-row">
        <Button type="submit" variant="primary">
          Save
        </Button>
        <Button onClick={cancel}>Cancel</Button>
      </div>
    </form>
  );
}
