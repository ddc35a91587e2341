/**
 * Schema-based help for the YAML editor. Explains the field at the cursor, and completes fields and
 * values. Types without a schema get no help.
 */
import {
  autocompletion,
  type Completion,
  type CompletionContext,
  type CompletionResult,
  insertCompletionText,
  pickedCompletion,
  startCompletion,
} from "@codemirror/autocomplete";
import { type EditorView, ViewPlugin } from "@codemirror/view";
import type { FieldHelp, FieldList } from "../../protocol/schema.ts";
import { type DocumentType, documentTypeAt } from "../../yaml/document-type.ts";
import { findPosition, pathOfField, type YamlPosition } from "../../yaml/find-position.ts";
import type { ExplainedField } from "./field-note.tsx";
import { focusableSuggestions } from "./suggestion-list.ts";

export interface SchemaHelp {
  /** Lists the possible fields at a path of the document at the cursor. */
  readonly listFields: (path: readonly string[], type: DocumentType) => Promise<FieldList>;
  /**
   * Called when the cursor moves to another field. `field` is undefined if there is nothing to
   * explain.
   */
  readonly onField: (field: ExplainedField | undefined) => void;
}

type Extension = ReturnType<typeof autocompletion>;

export function schemaHelp({ listFields, onField }: SchemaHelp): Extension {
  const known = new Map<string, Promise<FieldList>>();
  /** Sends only one request per path. */
  const list = (path: readonly string[], type: DocumentType): Promise<FieldList> => {
    const key = JSON.stringify([type, path]);
    const answer = known.get(key) ?? listFields(path, type);
    known.set(key, answer);
    answer.catch(() => known.delete(key)); // The caller gets the error, and the next one asks again.
    return answer;
  };
  return [
    ViewPlugin.define((view) => {
      const explainer = new FieldExplainer(list, onField);
      explainer.explain(view);
      return {
        update: ({ docChanged, selectionSet }) => {
          if (docChanged || selectionSet) explainer.explain(view);
        },
        destroy: () => explainer.stop(),
      };
    }),
    autocompletion({
      icons: false,
      override: [(context) => suggestCompletions(context, list)],
    }),
    focusableSuggestions,
  ];
}

class FieldExplainer {
  readonly #list: SchemaHelp["listFields"];
  readonly #onField: SchemaHelp["onField"];
  /** Path of the latest request. Answers to earlier requests are ignored. */
  #asked: readonly string[] | undefined;

  constructor(list: SchemaHelp["listFields"], onField: SchemaHelp["onField"]) {
    this.#list = list;
    this.#onField = onField;
  }

  explain({ state }: EditorView): void {
    const [text, cursor] = [state.doc.toString(), state.selection.main.head];
    const position = findPosition(text, cursor);
    const path = position ? pathOfField(position) : [];
    this.#asked = path;
    void this.#find(path, documentTypeAt(text, cursor)).then((field) => {
      if (this.#asked === path) this.#onField(field);
    });
  }

  stop(): void {
    this.#asked = undefined;
  }

  async #find(path: readonly string[], type: DocumentType): Promise<ExplainedField | undefined> {
    const name = path.at(-1);
    if (name === undefined) return undefined;
    try {
      const help = findField(await this.#list(path.slice(0, -1), type), name);
      return help && { kind: "field", path, help };
    } catch (error) {
      return { kind: "failed", error };
    }
  }
}

function findField({ fields, anyField }: FieldList, wanted: string): FieldHelp | undefined {
  return fields.find(({ name }) => name === wanted) ?? anyField;
}

async function suggestCompletions(
  { state, pos, explicit }: CompletionContext,
  list: SchemaHelp["listFields"],
): Promise<CompletionResult | null> {
  const position = findPosition(state.doc.toString(), pos);
  if (!position || position.expects === "nothing") return null;
  const { expects, from, parent, field = "" } = position;
  const typed = state.sliceDoc(from, pos);
  // Spaces at the beginning of a line only indent it.
  if (expects === "entry" && typed === "" && !explicit) return null;
  const type = documentTypeAt(state.doc.toString(), pos);
  const found = await list(parent, type).catch(() => undefined); // The note below the editor shows the error.
  if (!found) return null;
  const values = expects === "value" ? findField(found, field)?.values : found.values;
  const options = [
    ...(expects === "entry" ? fieldOptions(found, position) : []),
    // If the value is already complete, Enter starts a new line.
    ...(values ?? []).filter((value) => value !== typed).map((label) => ({ label })),
  ];
  return options.length === 0 ? null : { from, options };
}

function fieldOptions({ fields }: FieldList, position: YamlPosition): readonly Completion[] {
  return fields
    .filter(({ name }) => !position.siblings.includes(name))
    .map((field) => ({
      label: field.name,
      detail: [field.type, firstSentence(field.description)].join("  "),
      apply: (view, completion, from, to) => {
        const text = `${field.name}:${separatorAfterColon(field, position.column)}`;
        view.dispatch({
          ...insertCompletionText(view.state, text, from, to),
          annotations: pickedCompletion.of(completion),
        });
        startCompletion(view);
      },
    }));
}

/**
 * Text between the colon and the value. List items start in the same column as their field, as
 * kubectl writes them.
 */
function separatorAfterColon({ form }: FieldHelp, column: number): string {
  if (form === "value") return " ";
  return `\n${" ".repeat(column)}${form === "list" ? "- " : "  "}`;
}

function firstSentence(text = ""): string {
  return text.split(/(?<=\.)\s/, 1)[0] ?? "";
}
