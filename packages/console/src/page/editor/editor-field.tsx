/** The YAML editor, with a note about the field at the cursor. It is loaded on first use. */
import { useSignal } from "@preact/signals";
import type { JSX } from "preact";
import { useEffect, useRef } from "preact/hooks";
import { ErrorNote } from "../error-note.tsx";
import { useUnsavedText } from "../unsaved-text.ts";
import { useModule } from "../use-module.ts";
import { type ExplainedField, FieldNote } from "./field-note.tsx";
import type { YamlEditorOptions } from "./yaml-editor.ts";

interface EditorFieldProps extends Omit<YamlEditorOptions, "onField"> {
  /** The first text. Later values of all properties are ignored. */
  readonly text: string;
}

export function EditorField({ text, ...options }: EditorFieldProps): JSX.Element {
  const frame = useRef<HTMLDivElement>(null);
  const explained = useSignal<ExplainedField | undefined>(undefined);
  const isChanged = useSignal(false);
  useUnsavedText(isChanged.value);
  const { module, error } = useModule(() => import("./yaml-editor.ts"));
  useEffect(() => {
    if (!module || !frame.current) return undefined;
    const editor = module.openYamlEditor(frame.current, text, {
      ...options,
      onField: (field) => (explained.value = field),
      onChange: (changed) => {
        isChanged.value = changed !== text;
        options.onChange(changed);
      },
    });
    return () => editor.close();
  }, [module]);
  return (
    <div class="editor-field">
      <ErrorNote error={error} />
      <div class="editor" ref={frame} />
      {explained.value ? (
        <FieldNote field={explained.value} />
      ) : (
        <p class="field-note dim">
          The field at the cursor is explained here. Ctrl-Space lists fields.
        </p>
      )}
    </div>
  );
}
