/**
 * The YAML editor. The page's security policy forbids style elements, so the editor lives in a
 * shadow root and uses style sheets created by script.
 */
import { defaultKeymap, history, historyKeymap } from "@codemirror/commands";
import { yaml } from "@codemirror/lang-yaml";
import { HighlightStyle, syntaxHighlighting } from "@codemirror/language";
import { EditorView, keymap, lineNumbers, placeholder as showPlaceholder } from "@codemirror/view";
import { tags } from "@lezer/highlight";
import { type SchemaHelp, schemaHelp } from "./schema-help.ts";

export interface YamlEditor {
  close(): void;
}

/** The same colours as the YAML tab. */
const COLOURS = HighlightStyle.define([
  { tag: tags.propertyName, color: "var(--series-4)" },
  { tag: tags.comment, color: "var(--dim)", fontStyle: "italic" },
  { tag: [tags.separator, tags.punctuation, tags.meta], color: "var(--dim)" },
]);

const LOOK = EditorView.theme({
  "&": { fontSize: "var(--text-small)", height: "100%" },
  "&.cm-focused": { outline: "none" },
  ".cm-scroller": { fontFamily: "var(--font-mono)", lineHeight: "20px" },
  // Long lines scroll underneath the line numbers.
  ".cm-gutters": { background: "var(--ground)", color: "var(--dim)", border: "0" },
  ".cm-lineNumbers .cm-gutterElement": { padding: "0 8px 0 12px" },
  ".cm-placeholder": { color: "var(--dim)" },
  ".cm-content": { caretColor: "var(--text)" },
  ".cm-tooltip": {
    background: "var(--surface)",
    borderRadius: "var(--radius)",
    boxShadow: "var(--shadow-large)",
    color: "var(--text)",
    border: "1px solid var(--line)",
  },
  ".cm-completionDetail": { color: "var(--dim)", fontStyle: "normal" },
  ".cm-tooltip-autocomplete ul li[aria-selected]": {
    background: "var(--accent)",
    color: "var(--on-accent)",
  },
  "li[aria-selected] .cm-completionDetail": { color: "inherit" },
});

/**
 * The browser replaces a selection in a way that keeps the colours of the text in style
 * attributes, which the security policy forbids. The editor therefore does such edits itself.
 */
const REPLACE_WITHOUT_STYLES = EditorView.domEventHandlers({
  beforeinput: ({ inputType, data }, view) => {
    if (inputType !== "insertText" || data === null) return false;
    // The browser reports a new selection late. The editor must know it now.
    document.dispatchEvent(new Event("selectionchange"));
    if (view.state.selection.main.empty && !data.includes("\n")) return false;
    view.dispatch(view.state.replaceSelection(data), {
      userEvent: "input.type",
      scrollIntoView: true,
    });
    return true;
  },
});

export interface YamlEditorOptions extends SchemaHelp {
  /** Shown while the text is empty. */
  readonly placeholder?: string;
  readonly onChange: (text: string) => void;
}

export function openYamlEditor(
  frame: HTMLElement,
  text: string,
  { onChange, placeholder, ...help }: YamlEditorOptions,
): YamlEditor {
  const root = frame.shadowRoot ?? frame.attachShadow({ mode: "open" });
  const view = new EditorView({
    doc: text,
    parent: root,
    root,
    extensions: [
      lineNumbers(),
      history(),
      keymap.of([...defaultKeymap, ...historyKeymap]),
      yaml(),
      syntaxHighlighting(COLOURS),
      schemaHelp(help),
      LOOK,
      REPLACE_WITHOUT_STYLES,
      placeholder === undefined ? [] : showPlaceholder(placeholder),
      EditorView.contentAttributes.of({ "aria-label": "YAML of the object", tabindex: "0" }),
      EditorView.updateListener.of(({ docChanged, state }) => {
        if (docChanged) onChange(state.doc.toString());
      }),
    ],
  });
  view.focus();
  return { close: () => view.destroy() };
}
