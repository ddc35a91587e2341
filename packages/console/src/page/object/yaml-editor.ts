/**
 * The YAML editor. The page's security policy forbids style elements, so the editor lives in a
 * shadow root and uses style sheets created by script.
 */
import { defaultKeymap, history, historyKeymap } from "@codemirror/commands";
import { yaml } from "@codemirror/lang-yaml";
import { defaultHighlightStyle, HighlightStyle, syntaxHighlighting } from "@codemirror/language";
import { EditorView, keymap, lineNumbers } from "@codemirror/view";
import { type SchemaHelp, schemaHelp } from "./schema-help.js";

export interface YamlEditor {
  text(): string;
  close(): void;
}

/** The usual colours, lightened on a dark page, where they would be too dark. */
const COLOURS = HighlightStyle.define(
  defaultHighlightStyle.specs.map(({ color, ...style }) =>
    typeof color === "string"
      ? { ...style, color: `light-dark(${color}, color-mix(in srgb, ${color} 40%, white))` }
      : style,
  ),
);

const LOOK = EditorView.theme({
  "&": { fontSize: "13px", height: "100%" },
  ".cm-scroller": { fontFamily: "ui-monospace, monospace" },
  // Long lines scroll underneath the line numbers.
  ".cm-gutters": { background: "var(--ground)", color: "var(--dim)", border: "0" },
  ".cm-content": { caretColor: "var(--text)" },
  ".cm-tooltip": {
    background: "var(--raised)",
    color: "var(--text)",
    border: "1px solid var(--line)",
  },
  ".cm-completionDetail": { color: "var(--dim)", fontStyle: "normal" },
  ".cm-tooltip-autocomplete ul li[aria-selected]": {
    background: "var(--accent)",
    color: "var(--ground)",
  },
  "li[aria-selected] .cm-completionDetail": { color: "inherit" },
});

export interface YamlEditorOptions extends SchemaHelp {
  readonly onChange: () => void;
}

export function openYamlEditor(
  frame: HTMLElement,
  text: string,
  { onChange, ...help }: YamlEditorOptions,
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
      EditorView.contentAttributes.of({ "aria-label": "YAML of the object", tabindex: "0" }),
      EditorView.updateListener.of(({ docChanged }) => {
        if (docChanged) onChange();
      }),
    ],
  });
  view.focus();
  return { text: () => view.state.doc.toString(), close: () => view.destroy() };
}
